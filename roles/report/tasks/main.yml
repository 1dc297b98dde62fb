---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Check the health of every swarm
  ansible.builtin.include_role:
    name: quorate.swarm.health
    rolespec_validate: false
  vars:
    __health_fail_on_fixed: never

- name: Read each swarm's changes of the last week
  quorate.swarm.swarm_history:
    since: 7d
    newest: 50
    escrow_cluster_id: any
  register: __report_history
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the history is optional
  when: inventory_hostname in health_result.swarms | map(attribute='host')

- name: List the recovery points of the repository and its copies
  quorate.swarm.swarm_recovery_point_info:
    inspect: 0
  register: __report_points
  ignore_errors: true # noqa ignore-errors -- health has reported a repository that is invalid
  throttle: 1
  when: inventory_hostname in __health_repositories.steps

- name: Lay out the page
  quorate.swarm.swarm_plan:
    operation: report
  register: __report_plan
  run_once: true

- name: Write the report on another host
  ansible.builtin.template:
    src: "page.{{ __report_file[1] }}.j2"
    dest: "{{ __report_placed.directory }}/quorate-swarm.{{ __report_file[1] }}"
    mode: "0644"
  # A skipped role has no pages, and Ansible reads delegate_to before the role's condition.
  loop: "{{ range(__report_plan.pages | default([]) | length) | product(['html', 'md']) | map('list') | list }}"
  loop_control:
    loop_var: __report_file
    label: "{{ __report_file[1] }}"
  delegate_to: "{{ __report_placed.host }}"
  become: true
  vars:
    __report_placed: "{{ __report_plan.pages[__report_file[0]] }}"
  diff: false
  run_once: true
  when: __report_placed.host != 'localhost'

- name: Write the report on the controller
  ansible.builtin.template:
    src: "page.{{ __report_file[1] }}.j2"
    dest: "{{ __report_placed.directory }}/quorate-swarm.{{ __report_file[1] }}"
    mode: "0644"
  loop: "{{ range(__report_plan.pages | length) | product(['html', 'md']) | map('list') | list }}"
  loop_control:
    loop_var: __report_file
    label: "{{ __report_file[1] }}"
  delegate_to: localhost
  vars:
    __report_placed: "{{ __report_plan.pages[__report_file[0]] }}"
    ansible_become: false # whatever the inventory says: a job runner is not root, and need not be
  diff: false
  run_once: true
  when: __report_placed.host == 'localhost'

- name: Say where the report is
  quorate.swarm.swarm_plan:
    operation: report
    phase: written
  run_once: true
