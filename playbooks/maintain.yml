---
- name: Run rolling maintenance on every swarm (quorate.swarm.maintain)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'maintain', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.maintain
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
