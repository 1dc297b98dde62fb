---
# Compares the applications with their state before the operation, and registers the verdict in __swarm_applications.
# It never fails, and does nothing in a run that is not confirmed or in check mode.
#   __swarm_operation     the operation's name
#   __swarm_first_info    the name of the result of its first swarm_info; the hosts that it did not reach are left out
#   __swarm_check_phases  optional: the planner's phases before and after the wait
#   __swarm_started_services  optional: IDs of services with new tasks. The first inspection waits for their probation,
#                       which saves the second one
#   __swarm_is_confirmed  optional: true if the run is confirmed for any of its swarms
- name: Check the applications after a change
  when:
    - not ansible_check_mode
    - __swarm_is_confirmed | default(false)
      or lookup('quorate.swarm.setting', __swarm_operation ~ '_confirmed', default=true) | bool
  block:
    - name: Inspect the applications
      ansible.builtin.import_tasks: applications/look.yml

    - name: Judge the applications
      quorate.swarm.swarm_plan:
        operation: "{{ __swarm_operation }}"
        phase: "{{ __swarm_check_phases[0] | default('applications') }}"
      register: __swarm_applications
      run_once: true

    - name: Give the applications time
      ansible.builtin.include_tasks: applications/again.yml
      when: __swarm_applications.steps | length > 0
