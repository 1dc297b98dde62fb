---
# Reads the manifest on the controller, because the host that needs the archive is not known yet.
- name: Read the archive on the controller
  any_errors_fatal: true
  block:
    - name: Fetch the archive to the controller
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: take
      vars:
        __swarm_fetched_for: "{{ __restore_source.swarms }}"
        __swarm_fetched_source: "{{ __restore_source.archive }}"
        __swarm_fetched_to: localhost

    - name: Decrypt the archive
      quorate.swarm.swarm_archive_copy:
        archive: "{{ __swarm_archive_taken.path }}"
        remote_src: true
        age_identity: "{{ lookup('quorate.swarm.setting', 'swarm_archive_age_identity') }}"
      delegate_to: localhost
      register: __restore_decrypted
      check_mode: false

    - name: Read the manifest
      quorate.swarm.swarm_backup_info:
        archive: "{{ __restore_decrypted.path }}"
        level: manifest
      delegate_to: localhost
      register: __restore_identified
