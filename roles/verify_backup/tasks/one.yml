---
- name: "Verify {{ swarm_fetched }}"
  block:
    - name: Bring it to this host
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: fetch
      vars:
        swarm_fetched_from: "{{ inventory_hostname }}"

    - name: Read of which swarm it is
      quorate.swarm.swarm_backup_info:
        archive: "{{ swarm_archive_here.path }}"
        level: manifest
      register: __verify_backup_manifest

    - name: Verify the archive
      quorate.swarm.swarm_backup_info:
        archive: "{{ swarm_archive_here.path }}"
        level: "{{ verify_backup_level }}"
        at: "{{ verify_backup_at or omit }}"
        # Without a manifest the swarm is not known yet, so all keys of the escrow are tried.
        escrow_cluster_id: "{{ (__verify_backup_manifest.archives[0].manifest or {}).cluster.id | default('any') }}"
      register: __verify_backup_info
  rescue:
    - name: Note why it could not be verified
      ansible.builtin.set_fact:
        __verify_backup_info:
          archives: [{good: false, manifest: null, problem: "{{ ansible_failed_result.msg }}"}]
  always:
    - name: Note what was found
      ansible.builtin.set_fact:
        __verify_backup_found: >-
          {{ {swarm_fetched: __verify_backup_info.archives[0]} if __verify_backup_number == 0
             else __verify_backup_found | combine({swarm_fetched: __verify_backup_info.archives[0]}) }}

    - name: Remove it from this host
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: forget
