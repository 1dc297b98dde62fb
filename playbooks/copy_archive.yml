---
- name: Copy a host's newest archive to all destinations (quorate.swarm.copy_archive)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'copy_archive', named_by='copy_archive_host') }}"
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
            name: quorate.swarm.copy_archive
            rolespec_validate: false # the role validates its options itself, and accepts empty survey answers
      always:
        - name: Print the verdict
          quorate.swarm.swarm_verdict:
          run_once: true
