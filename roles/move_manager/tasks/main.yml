---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: List the hosts outside the play that are reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: >- # noqa var-naming[no-role-prefix]
      {{ (groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), [])
          + groups.get(lookup('quorate.swarm.setting', 'swarm_workers_group'), []))
         | reject('in', ansible_play_batch) | unique | list
         if ansible_limit is not defined and ansible_play_batch | length == 1
         and (ansible_play_hosts_all | length == 1 or ansible_play_hosts | length > 1) else [] }}
  run_once: true

- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, volumes, start, applications, overlay]
  register: __move_manager_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Inspect the hosts outside the play
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: delegated/look.yml
  when: __swarm_delegates | length > 0

- name: Select the managers to move
  quorate.swarm.swarm_plan:
    operation: move_manager
    phase: choose
  register: __move_manager_chosen
  run_once: true

- name: Prepare the move of a swarm's only manager
  when: __move_manager_chosen.alone | length > 0
  block:
    - name: Locate the application data
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: storage
      vars:
        __swarm_answer: "{{ __move_manager_info }}"

    - name: Check the manager and predict the impact on applications
      quorate.swarm.swarm_move:
        escrow_cluster_id: "{{ __move_manager_step.cluster_id }}"
        host_storage: "{{ __swarm_hosts.storage }}"
        advertise_address: "{{ __move_manager_step.network.advertise_address }}"
        listen_address: "{{ __move_manager_step.network.listen_address }}"
        data_path_address: "{{ __move_manager_step.network.data_path_address }}"
      vars:
        __move_manager_step: "{{ __move_manager_chosen.alone[inventory_hostname] }}"
      check_mode: true
      register: __move_manager_preview
      changed_when: false
      failed_when: false
      when: inventory_hostname in __move_manager_chosen.alone

- name: Plan the moves # fails here unless move_manager_confirmed
  quorate.swarm.swarm_plan:
    operation: move_manager
  register: __move_manager_plan
  run_once: true

- name: Move the only manager of a swarm
  ansible.builtin.include_tasks: alone.yml
  loop: "{{ __move_manager_plan.alone | list }}"
  loop_control:
    loop_var: __move_manager_host
  when: not ansible_check_mode

- name: Rejoin one manager at a time
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: move
  vars:
    __swarm_moved_host: "{{ __move_manager_host }}"
  loop: "{{ __move_manager_plan.moves }}"
  loop_control:
    loop_var: __move_manager_host
  when: not ansible_check_mode

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: move_manager
    __swarm_first_info: __move_manager_info
  when: __move_manager_plan.alone | length + __move_manager_plan.moves | length > 0

- name: Fail when any manager could not be checked
  ansible.builtin.fail:
    msg: "{{ __move_manager_plan.unchecked | join('\n') }}"
  when: __move_manager_plan.unchecked | length > 0
  run_once: true
