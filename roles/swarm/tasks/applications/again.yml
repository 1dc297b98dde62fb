---
# Only a swarm that was disturbed comes here.
- name: Let the nodes find each other without waiting for Docker's retry
  quorate.swarm.swarm_gossip:
    wait_timeout: 10
  loop: "{{ __swarm_applications.steps | list }}"
  loop_control:
    loop_var: __swarm_manager
  delegate_to: "{{ __swarm_manager }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the second inspection decides
  when: __swarm_applications.overlay_seconds > 0

- name: Restart the services that have given up
  quorate.swarm.swarm_restart_tasks:
    services: "{{ __swarm_applications.steps[__swarm_manager].restarts }}"
  loop: "{{ __swarm_applications.steps | list }}"
  loop_control:
    loop_var: __swarm_manager
  delegate_to: "{{ __swarm_manager }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the second inspection decides
  when: __swarm_applications.steps[__swarm_manager].restarts | length > 0

- name: "Watch the tasks for up to {{ __swarm_applications.seconds }} s"
  # noqa name[template] -- the callback shows this name during the wait
  quorate.swarm.swarm_info:
    gather: []
    await_services: "{{ __swarm_applications.steps[__swarm_manager].services }}"
    unstartable_services: "{{ __swarm_applications.steps[__swarm_manager].unstartable }}"
    ended_tasks: "{{ __swarm_applications.steps[__swarm_manager].ended_tasks }}"
    settle_timeout: "{{ __swarm_applications.steps[__swarm_manager].seconds }}"
  loop: "{{ __swarm_applications.steps | list }}"
  loop_control:
    loop_var: __swarm_manager
  delegate_to: "{{ __swarm_manager }}"
  run_once: true
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the second inspection decides

- name: Inspect the applications again
  ansible.builtin.import_tasks: applications/look.yml
  vars:
    __swarm_overlay_seconds: "{{ __swarm_applications.overlay_seconds }}"

- name: Judge the applications
  quorate.swarm.swarm_plan:
    operation: "{{ __swarm_operation }}"
    phase: "{{ __swarm_check_phases[1] | default('applications_again') }}"
  register: __swarm_applications
  run_once: true
