---
- name: Wait for the demotion to reach the host
  quorate.swarm.swarm_info:
    gather: [identity]
    service_name: "{{ membership_service_name }}"
    settle_timeout: 10
  register: __membership_demoted
  delegate_to: "{{ membership_host }}"
  until: __membership_demoted.state | default('') != 'manager'
  retries: "{{ [1, (membership_wait_timeout | int) // 2] | max }}"
  delay: 2
  failed_when: false # the plan refuses a manager

- name: Prepare to leave
  ansible.builtin.include_tasks: plan.yml
  vars:
    __membership_phase: delegated_leave

- name: Leave the swarm
  quorate.swarm.swarm_member:
    state: absent
    cluster_id: "{{ membership_cluster_id }}"
    force: true
    service_name: "{{ membership_service_name }}"
    wait_timeout: "{{ membership_wait_timeout }}"
  delegate_to: "{{ membership_host }}"
