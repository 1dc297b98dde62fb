---
# Brings swarm_archive to this host, decrypted, from the host swarm_archive_on; localhost is the controller. A path is a
# path there; "latest" or a file name is in swarm_archive_restic, or else in swarm_backup_directory. It is then in
# __swarm_archive_here.path, until forget.yml removes it. A role may set
#   __swarm_fetched       another archive than swarm_archive
#   __swarm_fetched_point the archive of a recovery point, on the controller; it replaces all others
#   __swarm_fetched_from  another default for swarm_archive_on
#   __swarm_fetched_fresh true to read without restic's cache
#   __swarm_fetched_for   the cluster IDs that "latest" may refer to, [] for any; by default those of this host and of
#                       swarm_archive_on. The operator's swarm_archive_cluster_id takes precedence
- name: Find out which swarm the latest archive must belong to
  quorate.swarm.swarm_info:
    gather: [identity]
    settle_timeout: 0
  loop: >-
    {{ [inventory_hostname]
       | union([lookup('quorate.swarm.setting', 'swarm_archive_on', default='')] | difference(['', 'localhost'])) }}
  loop_control:
    loop_var: __swarm_asked_host
  delegate_to: "{{ __swarm_asked_host }}"
  register: __swarm_identities
  failed_when: false # a host that only stores or verifies archives needs no Docker
  when:
    - __swarm_fetched | default(lookup('quorate.swarm.setting', 'swarm_archive')) | trim | basename | lower == 'latest'
    - __swarm_fetched_for is not defined

- name: Fetch the archive from its source
  quorate.swarm.swarm_archive_fetch:
    archive: >-
      {{ __swarm_fetched_point | default('')
         or __swarm_fetched | default(lookup('quorate.swarm.setting', 'swarm_archive')) }}
    cluster_ids: >-
      {{ [lookup('quorate.swarm.setting', 'swarm_archive_cluster_id')]
         if lookup('quorate.swarm.setting', 'swarm_archive_cluster_id')
         else __swarm_fetched_for if __swarm_fetched_for is defined
         else __swarm_identities.results | default([]) | map(attribute='state_directory.cluster_id', default='')
              | select | unique | list }}
    to: "{{ inventory_hostname }}"
    use_cache: "{{ not __swarm_fetched_fresh | default(false) }}"
  delegate_to: >-
    {{ 'localhost' if __swarm_fetched_point | default('')
       else lookup('quorate.swarm.setting', 'swarm_archive_on', default=__swarm_fetched_from | default('localhost'))
            or inventory_hostname }}
  register: __swarm_archive_taken
  check_mode: false

- name: Transfer the archive to this host
  quorate.swarm.swarm_archive_copy:
    archive: "{{ __swarm_archive_taken.path }}"
    remote_src: "{{ __swarm_archive_taken.remote_src }}"
    age_identity: "{{ lookup('quorate.swarm.setting', 'swarm_archive_age_identity') }}"
  register: __swarm_archive_here
  check_mode: false

- name: Record the source of the archive for error messages
  ansible.builtin.set_fact:
    __swarm_archive_sources: >-
      {{ __swarm_archive_sources | default({}) | combine({__swarm_archive_here.path: __swarm_archive_taken.source}) }}
  when: __swarm_archive_here.path != __swarm_archive_taken.source | default(__swarm_archive_here.path)

- name: Load the keys of an escrow task file
  ansible.builtin.import_tasks: ../../unlock_key_escrow/tasks/if_set.yml
  vars:
    __unlock_key_escrow_step: load_archive
