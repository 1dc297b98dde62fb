---
__unlock_key_escrow_tasks: "{{ unlock_key_escrow_tasks | default('') }}"
