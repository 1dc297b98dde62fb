---
- name: Create a swarm from the inventory (quorate.swarm.bootstrap)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'bootstrap', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.bootstrap
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
