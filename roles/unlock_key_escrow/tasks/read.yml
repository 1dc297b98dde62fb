---
- name: Check the configuration
  ansible.builtin.import_tasks: configured.yml

- name: Read the store
  ansible.builtin.import_tasks: read_store.yml
