---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Inspect every manager
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, volumes, start, applications, overlay]
  register: __rejoin_manager_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Plan the rejoin
  quorate.swarm.swarm_plan:
    operation: rejoin_manager
  register: __rejoin_manager_plan
  run_once: true

- name: Rejoin the manager
  when: __rejoin_manager_plan.joining | length > 0
  vars:
    __rejoin_manager_host: "{{ lookup('quorate.swarm.setting', 'rejoin_manager_host') }}"
  block:
    - name: Check that the host can reach a healthy manager
      ansible.builtin.wait_for:
        host: "{{ __rejoin_manager_plan.reach.host }}"
        port: "{{ __rejoin_manager_plan.reach.port }}"
        timeout: 10
        msg: >-
          Could not rejoin {{ __rejoin_manager_host }}: it does not reach {{ __rejoin_manager_plan.through.host }} at
          {{ __rejoin_manager_plan.through.address }}, so it could not join again. Nothing was changed. Repair the
          network first.
      delegate_to: "{{ __rejoin_manager_host or inventory_hostname }}"
      run_once: true
      check_mode: false

    - name: Require confirmation
      quorate.swarm.swarm_plan:
        operation: rejoin_manager
        phase: confirmation
      run_once: true

    - name: Hold the manager's tasks
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: hold.yml
      vars:
        __swarm_holding: "{{ __rejoin_manager_plan }}"
      when: __rejoin_manager_plan.holds | length > 0

    - name: Demote the manager through another one
      quorate.swarm.swarm_node:
        node: "{{ __rejoin_manager_node.id }}"
        role: worker
      loop: "{{ __rejoin_manager_plan.demote }}"
      loop_control:
        loop_var: __rejoin_manager_node
        label: "{{ __rejoin_manager_node.name }}"
      register: __rejoin_manager_demoted
      delegate_to: "{{ __rejoin_manager_plan.through.host | default(inventory_hostname) }}"
      run_once: true
      ignore_errors: true # noqa ignore-errors -- the planner handles failures

    - name: Leave the swarm and join again
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: join.yml
      vars:
        __swarm_role: manager
        __swarm_joining: "{{ __rejoin_manager_plan.joining }}"
        __swarm_through: "{{ __rejoin_manager_plan.through }}"
      when:
        - inventory_hostname == __rejoin_manager_host
        - __rejoin_manager_demoted is success and __rejoin_manager_demoted is reachable

    - name: Verify the rejoin
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: finish.yml
      vars:
        __swarm_operation: rejoin_manager
        __swarm_finished_hosts: ["{{ __rejoin_manager_host }}", "{{ __rejoin_manager_plan.through.host }}"]
      when: not ansible_check_mode
  always:
    - name: Release the held tasks if the host has not left
      quorate.swarm.swarm_hold:
        node: "{{ __swarm_finish.release }}"
        state: absent
      delegate_to: "{{ __rejoin_manager_plan.through.host | default(inventory_hostname) }}"
      run_once: true
      when: __swarm_finish.release | default('') | length > 0

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: rejoin_manager
    __swarm_first_info: __rejoin_manager_info
  when: __rejoin_manager_plan.joining | length > 0
