---
# For the other roles: loads the keys for the archive that was fetched; without a manifest, those of all swarms.
- name: Read the cluster ID of the archive
  quorate.swarm.swarm_backup_info:
    archive: "{{ __swarm_archive_here.path }}"
    level: manifest
  register: __unlock_key_escrow_archive
  failed_when: false # the operation reports such an archive
  when: __swarm_archive_here.path is defined

- name: Load the keys of the swarm
  ansible.builtin.include_tasks: load_swarm.yml
  vars:
    unlock_key_escrow_cluster_id: >-
      {{ __unlock_key_escrow_archive.archives[0].manifest.cluster.id | default('', true)
         | regex_search('^[a-z0-9]{25}$') or '' }}
    unlock_key_escrow_fingerprint: ""
  when: __unlock_key_escrow_archive.archives is defined
