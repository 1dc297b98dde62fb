---
- name: Rescue the only manager through a second one
  when: __repair_plan.choice.rescue | length > 0
  block:
    - name: Promote a worker for the rescue
      quorate.swarm.swarm_node:
        node: "{{ __repair_plan.rescue.promote }}"
        role: manager
        labels: {quorate.swarm.temporary-manager: "1"}
      delegate_to: "{{ __repair_plan.choice.rescue or inventory_hostname }}"
      run_once: true
      when: __repair_plan.rescue.promote | length > 0

    - name: Join the second manager
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: join.yml
      vars:
        __swarm_role: manager
        __swarm_joining: "{{ __repair_plan.rescue.joining }}"
        __swarm_through: "{{ __repair_plan.rescue.through }}"
      when: inventory_hostname in __repair_plan.rescue.joining

    - name: Verify that the second manager has joined
      quorate.swarm.swarm_plan:
        operation: repair
        phase: joined
      run_once: true

    - name: Demote the damaged manager, and promote it with a fresh raft store
      quorate.swarm.swarm_node:
        node: "{{ __repair_plan.rescue.node_id }}"
        step_down: true
        shared_volumes: "{{ __repair_plan.rescue.shared_volumes }}"
      delegate_to: "{{ __repair_plan.rescue.second | default(inventory_hostname) }}"
      run_once: true

- name: Start and unlock the intact managers, and wait for their quorum
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: wake
  vars: # noqa var-naming[no-role-prefix] -- options of the plan
    __swarm_operation: bring_nodes_back
    __swarm_gather: [nodes, identity]
    __bring_nodes_back_host_fixed: "{{ __repair_plan.home }}"
    __bring_nodes_back_skip_start_fixed: "{{ __repair_plan.choice.rejoin }}"
    __bring_nodes_back_lost_managers_fixed: "{{ __repair_plan.choice.rejoin }}"
  when: __repair_plan.choice.rejoin | length > 0

- name: Rejoin each manager whose raft store is damaged
  ansible.builtin.include_role:
    name: quorate.swarm.rejoin_manager
    rolespec_validate: false
  vars:
    rejoin_manager_host: "{{ __repair_rejoined }}" # the role requires it
    __rejoin_manager_host_fixed: "{{ __repair_rejoined }}"
    __rejoin_manager_even_if_healthy_fixed: true
    __rejoin_manager_confirmed_fixed: true
  loop: "{{ __repair_plan.choice.rejoin }}"
  loop_control:
    loop_var: __repair_rejoined

- name: Demote the worker that was a manager for the rescue
  quorate.swarm.swarm_node:
    node: "{{ __repair_node.id }}"
    role: worker
    labels: {quorate.swarm.temporary-manager: null}
  loop: "{{ __repair_plan.temporary_managers }}"
  loop_control:
    loop_var: __repair_node
    label: "{{ __repair_node.name }}"
  delegate_to: "{{ __repair_plan.demotes_on or inventory_hostname }}"
  run_once: true
