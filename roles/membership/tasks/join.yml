---
- name: Prepare the join
  ansible.builtin.include_tasks: plan.yml
  vars:
    __membership_phase: delegated_join

- name: Join the host
  when: __membership_plan.joining | length > 0
  block:
    - name: Read the join token
      quorate.swarm.swarm_join_token_info:
        role: "{{ __membership_plan.role }}"
      register: __membership_token
      no_log: true

    - name: Join, and replace the former node
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: join.yml
      vars:
        __swarm_joiner: "{{ membership_host }}"
        __swarm_role: "{{ __membership_plan.role }}"
        __swarm_joining: "{{ __membership_plan.joining }}"
        __swarm_through: "{{ __membership_plan.through }}"
        swarm_engine_service: "{{ membership_service_name }}"
        swarm_wait_timeout: "{{ membership_wait_timeout }}"
        __swarm_own_token: "{{ __membership_token }}"

    - name: Report the join
      quorate.swarm.swarm_plan:
        operation: membership
        phase: delegated_report
