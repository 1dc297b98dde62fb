---
- name: List or remove recovery points (quorate.swarm.remove_points)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'remove_points') }}"
  strategy: linear
  gather_facts: false
  tasks:
    - name: Run the role, and print its verdict
      vars:
        __swarm_verdict_follows: true
      block:
        - name: Run the role
          ansible.builtin.import_role:
            name: quorate.swarm.remove_points
            rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
      always:
        - name: Print the verdict
          quorate.swarm.swarm_verdict:
          run_once: true
