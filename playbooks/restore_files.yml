---
- name: List or restore files of a recovery point (quorate.swarm.restore_files)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'restore_files', workers=true) }}"
  strategy: linear
  gather_facts: false
  become: true
  tasks:
    - name: Run the role, and print its verdict
      vars:
        __swarm_verdict_follows: true
      block:
        - name: Run the role
          ansible.builtin.import_role:
            name: quorate.swarm.restore_files
            rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
      always:
        - name: Print the verdict
          quorate.swarm.swarm_verdict:
          run_once: true
