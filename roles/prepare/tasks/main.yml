---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Decide which programs each host needs
  quorate.swarm.swarm_plan:
    operation: prepare
  register: __prepare_plan
  run_once: true

- name: Check the requirements, and wait for apt, dnf or pip to install the missing ones
  quorate.swarm.swarm_requirements:
    method: "{{ lookup('quorate.swarm.setting', 'prepare_method') }}"
    programs: "{{ __prepare_plan.steps[inventory_hostname] + lookup('quorate.swarm.setting', 'prepare_programs') }}"
    recommended_programs: "{{ ['rsync'] if inventory_hostname in __prepare_plan.may_move_data else [] }}"
    wheels: "{{ lookup('quorate.swarm.setting', 'prepare_wheels') | default(omit, true) }}"
    restic_source: "{{ lookup('quorate.swarm.setting', 'prepare_restic') | default(omit, true) }}"
    restic_sha256: "{{ lookup('quorate.swarm.setting', 'prepare_restic_sha256') | default(omit, true) }}"
  register: __prepare_installed
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the report names every host that is not ready

- name: Review the destinations of the backups, and change their passwords
  quorate.swarm.swarm_recovery_point:
    step: review
  register: __prepare_reviewed
  throttle: 1 # several swarms may share a repository
  ignore_errors: true # noqa ignore-errors -- likewise
  when: inventory_hostname in __prepare_plan.reviewing

- name: Try the route from each node to the data repository
  quorate.swarm.swarm_route_info:
  register: __prepare_routes
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- likewise
  when:
    - inventory_hostname in __prepare_plan.with_data
    - __prepare_installed is success and __prepare_installed is not unreachable
    - not (ansible_check_mode and __prepare_installed is changed)

- name: Report the result for each host
  quorate.swarm.swarm_plan:
    operation: prepare
    phase: report
  run_once: true
