---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: List the hosts outside the play that are reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: >- # noqa var-naming[no-role-prefix]
      {{ (groups.get(lookup('quorate.swarm.setting', 'swarm_managers_group'), [])
          + groups.get(lookup('quorate.swarm.setting', 'swarm_workers_group'), []))
         | reject('in', ansible_play_batch) | unique | list
         if ansible_limit is not defined and ansible_play_hosts_all | length == 1 else [] }}
  run_once: true

- name: Bring the nodes back
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: bring_nodes_back
  vars:
    __swarm_also_gather: [applications, overlay] # noqa var-naming[no-role-prefix] -- for the final check

- name: Send tasks back to their data
  when: lookup('quorate.swarm.setting', 'bring_nodes_back_send_back') | length > 0
  block:
    - name: Locate the data of the tasks
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: applications/look.yml
      vars:
        __swarm_first_info: __swarm_info

    - name: Decide which tasks move
      quorate.swarm.swarm_plan:
        operation: bring_nodes_back
        phase: send_back
      register: __bring_nodes_back_send_back
      run_once: true

    - name: Start the tasks on the nodes with their data
      quorate.swarm.swarm_send_back:
        services: "{{ __bring_nodes_back_send_back.services }}"
      register: __bring_nodes_back_sent_back
      ignore_errors: true # noqa ignore-errors -- the report fails
      when:
        - inventory_hostname == __swarm_managers.through.host
        - __bring_nodes_back_send_back.services | length > 0

- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: bring_nodes_back
    __swarm_first_info: __swarm_info

- name: Report the swarm's status
  quorate.swarm.swarm_plan:
    operation: bring_nodes_back
    phase: report
  run_once: true

- name: Fail if the applications do not work as they should
  ansible.builtin.fail:
    msg: "{{ __swarm_applications.failures | join('\n') }}"
  run_once: true
  when: __swarm_applications.failures | default([]) | length > 0
