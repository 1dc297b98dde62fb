---
# What to do is decided in plugins/plugin_utils/operations/repair/planner.py, which documents the fields of each plan.
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Diagnose the hosts, and plan the repair
  ansible.builtin.import_tasks: plan.yml

- name: Repair the swarm
  when: __repair_plan.acts
  block:
    - name: Repair the nodes from their own disks
      ansible.builtin.include_tasks: on_hosts.yml

    - name: Replace raft stores from other managers
      ansible.builtin.include_tasks: replicate.yml
      when: __repair_plan.replicates

    - name: Bring the other nodes back
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: bring_nodes_back
      vars: # noqa var-naming[no-role-prefix] -- options of the plan
        __bring_nodes_back_host_fixed: "{{ __repair_plan.home }}"
        __bring_nodes_back_lost_managers_fixed: "{{ lookup('quorate.swarm.setting', 'repair_lost_managers') }}"

    - name: Verify the rescued manager, and clean up after an interrupted run
      quorate.swarm.swarm_repair:
        task_database_limit: 0
        escrow_cluster_id: "{{ __repair_begin.hosts[inventory_hostname].keys_of }}"
        unlock_keys: "{{ omit if __repair_begin.hosts[inventory_hostname].keys_of else [] }}"
      register: __repair_checked
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the report fails
      when: inventory_hostname in __repair_plan.tidy or inventory_hostname == __repair_plan.choice.rescue

    - name: Report the swarm's status
      quorate.swarm.swarm_plan:
        operation: repair
        phase: report
      register: __repair_report
      run_once: true

    - name: Back up the repaired swarm
      ansible.builtin.include_role:
        name: quorate.swarm.backup
        rolespec_validate: false
      vars:
        backup_method: hot
        __backup_method_fixed: "{{ backup_method or 'hot' }}" # also after an empty survey answer
        __backup_cluster_id_fixed: "{{ __repair_plan.choice.cluster_id }}"

    - name: Check the applications
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: applications/check.yml
      vars:
        __swarm_operation: repair
        __swarm_first_info: __repair_info

    - name: Fail if the report has failures
      ansible.builtin.fail:
        msg: "{{ __repair_failures | join('\n') }}"
      vars:
        __repair_failures: "{{ __repair_report.failures + __swarm_applications.failures | default([]) }}"
      run_once: true
      when: __repair_failures | length > 0
