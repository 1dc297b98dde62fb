---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Inspect every host
  quorate.swarm.swarm_info:
    gather: [nodes, identity, addresses, volumes, start, applications, overlay]
  register: __bootstrap_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Plan the bootstrap
  quorate.swarm.swarm_plan:
    operation: bootstrap
  register: __bootstrap_plan
  run_once: true

- name: Build the swarm
  when: not ansible_check_mode
  block:
    - name: Create the swarm
      quorate.swarm.swarm_member:
        state: manager
        init: true
        autolock: "{{ lookup('quorate.swarm.setting', 'bootstrap_autolock') }}"
        advertise_address: "{{ __bootstrap_plan.first.address }}"
        listen_address: "{{ __bootstrap_plan.network.listen_address }}"
        data_path_address: "{{ __bootstrap_plan.network.data_path_address }}"
      register: __bootstrap_created
      delegate_to: "{{ __bootstrap_plan.first.host | default(inventory_hostname) }}"
      run_once: true

    - name: Store the unlock key in the escrow
      quorate.swarm.swarm_unlock_key:
        escrow_cluster_id: "{{ __bootstrap_created.cluster_id }}"
      delegate_to: "{{ __bootstrap_plan.first.host | default(inventory_hostname) }}"
      run_once: true
      when: lookup('quorate.swarm.setting', 'bootstrap_autolock') | bool

    - name: Join the other managers
      ansible.builtin.include_role: &join
        name: quorate.swarm.swarm
        tasks_from: join.yml
      vars:
        __swarm_role: manager
        __swarm_joining: "{{ __bootstrap_plan.joining.manager }}"
        __swarm_through: &through
          host: "{{ __bootstrap_plan.first.host }}"
          address: "{{ __bootstrap_plan.first.address }}"
          cluster_id: "{{ __bootstrap_created.cluster_id }}"
      when: inventory_hostname in __bootstrap_plan.joining.manager

    - name: Join the workers
      ansible.builtin.include_role: *join
      vars:
        __swarm_role: worker
        __swarm_joining: "{{ __bootstrap_plan.joining.worker }}"
        __swarm_through: *through
      when: inventory_hostname in __bootstrap_plan.joining.worker

    - name: Set node roles, labels and availability
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: finish.yml
      vars:
        __swarm_operation: bootstrap
        __swarm_finished_hosts: "{{ ansible_play_hosts_all }}"

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/after.yml
  vars:
    __swarm_operation: bootstrap
    __swarm_first_info: __bootstrap_info
