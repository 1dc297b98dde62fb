---
- name: Verify archives of Docker Swarm state (quorate.swarm.verify_backup)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'verify_backup', workers=true, named_by='verify_backup_host') }}"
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
            name: quorate.swarm.verify_backup
            rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
      always:
        - name: Print the verdict
          quorate.swarm.swarm_verdict:
          run_once: true
