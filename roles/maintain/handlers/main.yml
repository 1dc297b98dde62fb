---
- name: Import the handlers of maintain_handlers
  ansible.builtin.import_tasks: "{{ maintain_handlers | realpath if maintain_handlers | default('') else 'none.yml' }}"
