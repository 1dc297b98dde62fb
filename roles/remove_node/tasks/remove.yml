---
- name: Plan the removal
  quorate.swarm.swarm_plan:
    operation: remove_node
  register: __remove_node_plan
  run_once: true

- name: Check the removal
  when: __remove_node_plan.cluster_id | length > 0
  block:
    - name: Check that other nodes can run the tasks
      quorate.swarm.swarm_node: &drain
        node: "{{ __remove_node_node.id }}"
        availability: drain
        allow_stranded: "{{ lookup('quorate.swarm.setting', 'remove_node_allow_stranded') }}"
        shared_volumes: "{{ __remove_node_plan.shared_volumes }}"
      loop: "{{ __remove_node_plan.drain }}"
      loop_control: &each_node
        loop_var: __remove_node_node
        label: "{{ __remove_node_node.name }}"
      delegate_to: "{{ __remove_node_plan.through | default(inventory_hostname) }}"
      run_once: true
      check_mode: true
      changed_when: false

    - name: Check that the host can leave
      quorate.swarm.swarm_member: &leave
        state: absent
        cluster_id: "{{ __remove_node_plan.cluster_id }}"
        force: true
      delegate_to: >-
        {{ __remove_node_plan.host | default('') or __remove_node_plan.through | default(inventory_hostname) }}
      run_once: true
      check_mode: true
      changed_when: false
      when: __remove_node_plan.engine_is_down

- name: Require confirmation
  quorate.swarm.swarm_plan:
    operation: remove_node
    phase: confirmation
  run_once: true
  when: __remove_node_plan.pending_intent | length > 0

- name: Remove the node
  when: __remove_node_plan.cluster_id | length > 0
  block:
    - name: Drain the node through a manager
      quorate.swarm.swarm_node: *drain
      loop: "{{ __remove_node_plan.drain }}"
      loop_control: *each_node
      delegate_to: "{{ __remove_node_plan.through | default(inventory_hostname) }}"
      run_once: true

    # Before the node is gone, so that a killed run cannot lose it. A successor of that name gets a new data repository.
    - name: Record the removal in the swarm
      quorate.swarm.swarm_repository_labels:
        labels: "{{ __remove_node_plan.labels }}"
        required: true
      register: __remove_node_labelled
      delegate_to: "{{ __remove_node_plan.through | default(inventory_hostname) }}"
      run_once: true
      ignore_errors: true # noqa ignore-errors -- the planner handles failures

    - name: Demote the node through another manager
      quorate.swarm.swarm_node:
        node: "{{ __remove_node_node.id }}"
        role: worker
      loop: "{{ __remove_node_plan.demote }}"
      loop_control:
        loop_var: __remove_node_node
        label: "{{ __remove_node_node.name }}"
      register: __remove_node_demoted
      delegate_to: "{{ __remove_node_plan.through | default(inventory_hostname) }}"
      run_once: true
      ignore_errors: true # noqa ignore-errors -- the planner handles failures
      when: __remove_node_labelled is success and __remove_node_labelled is reachable

    - name: Leave the swarm
      quorate.swarm.swarm_member: *leave
      register: __remove_node_left
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the planner handles failures
      when:
        - inventory_hostname == __remove_node_plan.host
        - __remove_node_labelled is success and __remove_node_labelled is reachable
        - __remove_node_demoted is success and __remove_node_demoted is reachable

    # It was a member of a raft cluster that still has its quorum, so the other managers have all that it had.
    - name: Delete the state of the stopped manager
      ansible.builtin.file:
        path: "{{ __remove_node_left.quarantine }}"
        state: absent
      when:
        - __remove_node_plan.demote | length > 0
        - __remove_node_left.quarantine | default('', true) | length > 0

    - name: Delete the node from the node list
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: finish.yml
      vars:
        __swarm_operation: remove_node
        __swarm_finished_hosts: ["{{ __remove_node_plan.host }}"]
      when: not ansible_check_mode

- name: Move the archives to a manager
  ansible.builtin.import_tasks: archives.yml

- name: Report the archives
  quorate.swarm.swarm_plan:
    operation: remove_node
    phase: archives
  run_once: true
  when: (__remove_node_plan.handover.moves + __remove_node_plan.handover.left) | length > 0

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: remove_node
    __swarm_first_info: __remove_node_info
  when: __remove_node_plan.nodes | length > 0
