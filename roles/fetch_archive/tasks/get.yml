---
- name: Fetch the archive
  ansible.builtin.include_tasks: ask.yml
  vars:
    __fetch_archive_wanted: >-
      {{ fetch_archive_archive | basename if fetch_archive_on == 'restic' else fetch_archive_archive }}

- name: Copy the archive to this host
  quorate.swarm.swarm_archive_copy:
    archive: "{{ __fetch_archive_answer.path }}"
    remote_src: "{{ __fetch_archive_answer.remote_src }}"
    age_identity: "{{ fetch_archive_age_identity or lookup('quorate.swarm.setting', 'swarm_archive_age_identity') }}"
  register: __fetch_archive_here
  check_mode: false

- name: Set fetch_archive_path
  ansible.builtin.set_fact:
    fetch_archive_path: "{{ __fetch_archive_here.path }}"
