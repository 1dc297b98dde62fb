---
- name: Repair a damaged swarm without a backup (quorate.swarm.repair)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'repair', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.repair
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
