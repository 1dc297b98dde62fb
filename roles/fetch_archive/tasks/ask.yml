---
- name: Warn that the role is deprecated
  ansible.builtin.debug:
    msg: >-
      {{ lookup('quorate.swarm.deprecated', 'The role quorate.swarm.fetch_archive',
                use='quorate.swarm.swarm_archive_fetch and quorate.swarm.swarm_archive_copy') }}
  run_once: true

- name: Check that the source is a host of the inventory
  ansible.builtin.fail:
    msg: >-
      {{ __fetch_archive_host }} is not a host of the inventory. Set fetch_archive_on to one, or to host, controller or
      restic.
  when: __fetch_archive_host not in groups['all'] + ['localhost', inventory_hostname]

- name: Fetch the archive, or list the archives
  quorate.swarm.swarm_archive_fetch:
    archive: "{{ __fetch_archive_wanted }}"
    to: "{{ inventory_hostname }}"
    directory: "{{ omit if fetch_archive_on == 'restic' else fetch_archive_directory or '/var/backups/quorate-swarm' }}"
    repository: "{{ __fetch_archive_restic.repository | default(omit, true) }}"
    repository_file: "{{ __fetch_archive_restic.repository_file | default(omit, true) }}"
    password: "{{ __fetch_archive_restic.password | default(omit, true) }}"
    password_file: "{{ __fetch_archive_restic.password_file | default(omit, true) }}"
    environment: "{{ (__fetch_archive_restic.environment | default({}, true)).items() | map('join', '=') | list }}"
  delegate_to: "{{ __fetch_archive_host }}"
  register: __fetch_archive_answer
  check_mode: false
