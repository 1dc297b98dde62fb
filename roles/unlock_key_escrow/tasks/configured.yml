---
- name: Warn that this role is deprecated
  ansible.builtin.debug:
    msg: >-
      {{ lookup('quorate.swarm.deprecated', 'The role quorate.swarm.unlock_key_escrow',
                use='quorate.swarm.swarm_escrow') }}

- name: Check that exactly one escrow is configured
  ansible.builtin.assert:
    that: (lookup('quorate.swarm.setting', 'swarm_escrow_file') is truthy) != (__unlock_key_escrow_tasks is truthy)
    fail_msg: >-
      Could not use the escrow of unlock keys:
      {{ 'both unlock_key_escrow_file and unlock_key_escrow_tasks are' if __unlock_key_escrow_tasks
         else 'neither unlock_key_escrow_file nor unlock_key_escrow_tasks is' }} set. Set one of them.
    quiet: true
