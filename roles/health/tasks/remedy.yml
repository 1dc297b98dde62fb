---
- name: Decide what is done about managers that their swarm does not reach
  quorate.swarm.swarm_plan:
    operation: health
    phase: remedy
    seen: [__health_info, __health_plan, __health_again, health_result]
  register: __health_remedy
  run_once: true

- name: Do it, one manager after the other
  ansible.builtin.include_tasks: step.yml
  loop: "{{ __health_remedy.steps[inventory_hostname] | default([]) }}"
  loop_control:
    loop_var: __health_lost
    label: "{{ __health_lost.name }}"

- name: Look at every swarm again, and judge it
  ansible.builtin.include_tasks: judge.yml
  when: __health_remedy.steps | length > 0
