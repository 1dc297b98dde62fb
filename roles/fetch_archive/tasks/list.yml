---
- name: List the archives
  ansible.builtin.include_tasks: ask.yml
  vars:
    __fetch_archive_wanted: ""

- name: Set fetch_archive_found
  ansible.builtin.set_fact:
    fetch_archive_found: "{{ __fetch_archive_answer.archives }}"
