---
- name: Check the health of every swarm (quorate.swarm.health)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'health', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.health
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
