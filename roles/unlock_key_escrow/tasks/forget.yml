---
- name: Forget the keys
  ansible.builtin.set_fact:
    unlock_key_escrow_entries: []
    __unlock_key_escrow_answer: {}
    __unlock_key_escrow_wanted: {}
