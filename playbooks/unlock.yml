---
- name: Unlock all locked managers of every swarm (quorate.swarm.unlock)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'unlock') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.unlock
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
