---
- name: Write the metrics
  ansible.builtin.import_tasks: write.yml
