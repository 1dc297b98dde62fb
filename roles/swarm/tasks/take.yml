---
# Fetches swarm_archive from the host swarm_archive_on, into __swarm_archive_taken; localhost is the controller. A path
# is a path there. "latest" or a file name is in swarm_archive_restic or swarm_backup_directory, or else in
# swarm_copies. A role may set
#   __swarm_fetched            another archive than swarm_archive
#   __swarm_fetched_point      the archive of a recovery point, on the controller; it replaces all others
#   __swarm_fetched_source     an ArchiveSource that a plan has chosen
#   __swarm_fetched_from       another default for swarm_archive_on
#   __swarm_fetched_to         the host that needs it, if not this one
#   __swarm_fetched_fresh      true to read without restic's cache
#   __swarm_fetched_only_there true to ignore swarm_copies
#   __swarm_fetched_for        the cluster IDs that "latest" may refer to, [] for any; by default those of this host and
#                              of swarm_archive_on. The operator's swarm_archive_cluster_id takes precedence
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

- name: Find and fetch the archive
  vars:
    __swarm_searched:
      archive: >-
        {{ __swarm_fetched_point | default('')
           or __swarm_fetched | default(lookup('quorate.swarm.setting', 'swarm_archive')) }}
      cluster_ids: >-
        {{ [lookup('quorate.swarm.setting', 'swarm_archive_cluster_id')]
           if lookup('quorate.swarm.setting', 'swarm_archive_cluster_id')
           else __swarm_fetched_for if __swarm_fetched_for is defined
           else __swarm_identities.results | default([]) | map(attribute='state_directory.cluster_id', default='')
                | select | unique | list }}
      host: >-
        {{ 'localhost' if __swarm_fetched_point | default('')
           else lookup('quorate.swarm.setting', 'swarm_archive_on', default=__swarm_fetched_from | default('localhost'))
                or inventory_hostname }}
    __swarm_may_be_copied: >-
      {{ not (__swarm_fetched_source | default('') or __swarm_fetched_only_there | default(false))
         and '/' not in __swarm_searched.archive | string }}
  block:
    - name: Look for the archive in swarm_copies too
      ansible.builtin.include_tasks: search.yml
      when: __swarm_may_be_copied | bool

    - name: Choose the place of the archive
      quorate.swarm.swarm_plan:
        operation: list_backups
        phase: locate
      register: __swarm_located
      when:
        - __swarm_may_be_copied | bool
        - __swarm_places.places | default([]) | length > 0

    - name: Fetch the archive from its source
      vars:
        __swarm_source: >-
          {{ __swarm_fetched_source | default('') or __swarm_located.source | default(__swarm_searched) }}
      quorate.swarm.swarm_archive_fetch:
        archive: "{{ __swarm_source.archive }}"
        cluster_ids: "{{ __swarm_source.cluster_ids }}"
        place: "{{ __swarm_source.place | default(omit) }}"
        to: "{{ __swarm_fetched_to | default(inventory_hostname) }}"
        use_cache: "{{ not __swarm_fetched_fresh | default(false) }}"
      delegate_to: "{{ __swarm_source.host }}"
      become: "{{ __swarm_source.become | default(omit) }}"
      register: __swarm_archive_taken
      check_mode: false
