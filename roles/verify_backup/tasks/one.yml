---
- name: "Verify {{ __swarm_fetched }}"
  block:
    - name: Transfer the archive to this host
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: fetch
        rolespec_validate: false
      vars:
        __swarm_fetched_from: "{{ inventory_hostname }}"
        __swarm_fetched_fresh: true
        __swarm_fetched_only_there: true # another copy says nothing about this place
        __swarm_fetched_point: "{{ __swarm_fetched if __swarm_fetched in __verify_backup_plan.of_points else '' }}"

    - name: Read the manifest
      quorate.swarm.swarm_backup_info:
        archive: "{{ __swarm_archive_here.path }}"
        level: manifest
      register: __verify_backup_manifest

    - name: Select the unlock keys
      quorate.swarm.swarm_plan:
        operation: verify_backup
        phase: host_keys
      register: __verify_backup_keys

    - name: Verify the archive
      quorate.swarm.swarm_backup_info:
        archive: "{{ __swarm_archive_here.path }}"
        level: "{{ lookup('quorate.swarm.setting', 'verify_backup_level') }}"
        at: "{{ lookup('quorate.swarm.setting', 'verify_backup_at') or omit }}"
        escrow_cluster_id: "{{ __verify_backup_keys.escrow_cluster_id }}"
      register: __verify_backup_checked

    - name: Record the result
      ansible.builtin.set_fact:
        __verify_backup_found:
          results: >-
            {{ __verify_backup_found.results
               + [{'item': __swarm_fetched, 'archives': __verify_backup_checked.archives,
                   'outlines': __verify_backup_checked.outlines | default({})}] }}
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        __verify_backup_found:
          results: >-
            {{ __verify_backup_found.results
               + [{'item': __swarm_fetched, 'failed': true, 'msg': ansible_failed_result.msg,
                   'error': ansible_failed_result.error | default(''),
                   'error_details': ansible_failed_result.error_details | default({}),
                   'outlines': ansible_failed_result.outlines | default({})}] }}
  always:
    - name: Remove the temporary copy
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: forget
