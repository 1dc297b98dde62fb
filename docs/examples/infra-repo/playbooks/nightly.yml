---
# A failed play ends the run, so the data backup comes first and the health check last.
# Passing the groups saves an imported playbook a second read of the inventory.

- name: Back up the swarms with their data
  import_playbook: quorate.swarm.backup_data
  vars:
    swarm_managers_group: docker_managers
    swarm_workers_group: docker_workers

- name: Archive the swarm state on a manager, and notify monitoring
  hosts: docker_managers
  gather_facts: false
  tasks:
    - name: Back up, and always remove the marker
      block:
        - name: Create a marker for the planned engine stop
          ansible.builtin.copy:
            content: "backup of the swarm\n"
            dest: /run/maintenance
            mode: "0644"

        - name: Back up one manager of every swarm
          ansible.builtin.import_role:
            name: quorate.swarm.backup

        - name: Show the result
          ansible.builtin.debug:
            msg: "{{ backup_result.swarms }}"
          run_once: true
      always:
        - name: Remove the marker
          ansible.builtin.file:
            path: /run/maintenance
            state: absent

- name: Verify the newest archive of each manager that has one
  hosts: docker_managers
  gather_facts: false
  tasks:
    - name: List the archives
      ansible.builtin.find:
        paths: "{{ swarm_backup_directory }}"
        patterns: "*.tar.gz"
      register: archives

    - name: Verify the newest
      ansible.builtin.include_role:
        name: quorate.swarm.verify_backup
      vars:
        verify_backup_data: false # weekly.yml tests the data
        verify_backup_newest: 1
      when: archives.matched > 0

- name: Check the health of the swarms
  import_playbook: quorate.swarm.health
  vars:
    swarm_managers_group: docker_managers
    swarm_workers_group: docker_workers
