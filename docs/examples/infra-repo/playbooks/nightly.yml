---
# An imported playbook that is told its groups here need not search the inventory for them.

- name: Judge the health of the swarms
  import_playbook: quorate.swarm.health
  vars:
    swarm_managers_group: docker_managers
    swarm_workers_group: docker_workers

- name: Back up the swarms, with monitoring told
  hosts: docker_managers
  gather_facts: false
  tasks:
    - name: Back up, and take the note away however it went
      block:
        - name: Note that an engine is going to be stopped
          ansible.builtin.copy:
            content: "backup of the swarm\n"
            dest: /run/maintenance
            mode: "0644"

        - name: Back up one manager of every swarm
          ansible.builtin.import_role:
            name: quorate.swarm.backup

        - name: Tell what came of it
          ansible.builtin.debug:
            msg: "{{ backup_result.swarms }}"
          run_once: true
      always:
        - name: Take the note away
          ansible.builtin.file:
            path: /run/maintenance
            state: absent

- name: Verify the newest archive of each manager that has one
  hosts: docker_managers
  gather_facts: false
  tasks:
    - name: Look for archives
      ansible.builtin.find:
        paths: "{{ swarm_backup_directory }}"
        patterns: "*.tar.gz"
      register: archives

    - name: Verify the newest
      ansible.builtin.include_role:
        name: quorate.swarm.verify_backup
      vars:
        verify_backup_newest: 1
      when: archives.matched > 0
