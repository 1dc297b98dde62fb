---
- name: Rejoin a manager with fresh state (quorate.swarm.rejoin_manager)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'rejoin_manager') }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.rejoin_manager
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
