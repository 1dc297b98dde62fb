---
- name: Install the libraries and programs that the hosts need (quorate.swarm.prepare)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'prepare', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.prepare
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
