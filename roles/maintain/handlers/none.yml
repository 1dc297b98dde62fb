---
# Imported when maintain_handlers is not set. Ansible warns of a file without tasks.
- name: Do nothing, because maintain_handlers is not set
  ansible.builtin.debug:
    msg: Nothing notifies this handler.
