---
- name: Restore the newest data into scratch volumes, as a test
  hosts: docker
  gather_facts: false
  tasks:
    - name: Verify the data
      ansible.builtin.include_role:
        name: quorate.swarm.verify_backup
