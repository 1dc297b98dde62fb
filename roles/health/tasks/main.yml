---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Decide whether to list the volumes too
  quorate.swarm.swarm_plan:
    operation: health
    phase: subsets
  register: __health_subsets
  run_once: true

- name: Check every swarm
  ansible.builtin.import_tasks: judge.yml

- name: Repair unreachable managers
  ansible.builtin.include_tasks: remedy.yml
  when: __health_plan.has_remedy
  run_once: "{{ not __health_plan.has_remedy | default(false) }}" # skip once, not once per host

- name: Find the swarms that have a data repository
  quorate.swarm.swarm_plan:
    operation: health
    phase: repositories
  register: __health_repositories
  run_once: true

- name: Check the data backups
  ansible.builtin.include_tasks: data.yml
  when: __health_repositories.steps | length > 0
  run_once: "{{ not __health_repositories.steps | default({}) }}" # likewise

- name: Compare the sick services with their last good state
  ansible.builtin.include_tasks: history.yml
  when: health_result.sick_services | length > 0
  run_once: "{{ not health_result.sick_services | default({}) }}" # likewise

- name: Set health_info and health_archives
  ansible.builtin.set_fact:
    health_info: "{{ __health_again if inventory_hostname in __health_plan.again else __health_info }}"
    health_archives: "{{ __health_archives.archives | default([]) }}"

- name: Write the metrics
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: metrics.yml
  vars:
    __swarm_metrics_places: "{{ health_result.metrics_places }}"
  when: health_result.metrics | length > 0
  run_once: true

- name: Report the health of each swarm
  quorate.swarm.swarm_plan:
    operation: health
    phase: report
  register: health_result
  run_once: true

- name: Fail when a swarm is not healthy
  ansible.builtin.fail:
    msg: "{{ health_result.failures | join('\n') }}"
  when: health_result.failures | length > 0
  run_once: true
