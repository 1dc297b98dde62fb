---
- name: List or remove recovery points (quorate.swarm.remove_points)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'remove_points') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Run the role
      ansible.builtin.import_role:
        name: quorate.swarm.remove_points
        rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
