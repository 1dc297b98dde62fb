---
# The only place where the other roles meet unlock_key_escrow_tasks. They import this file, with
# __unlock_key_escrow_step set to load (the default), load_archive or save. They cannot use import_role, which would
# define this role's defaults for the whole play.
- name: Use the escrow of unlock_key_escrow_tasks
  ansible.builtin.include_role:
    name: quorate.swarm.unlock_key_escrow
    tasks_from: "{{ __unlock_key_escrow_step | default('load') }}"
  when: unlock_key_escrow_tasks | default('', true) | length > 0
  # If no host has the variable, one host skips this for all. That saves a process per host.
  run_once: >-
    {{ unlock_key_escrow_tasks is undefined and ansible_play_batch | map('extract', hostvars)
       | selectattr('unlock_key_escrow_tasks', 'defined') | first is undefined }}
