---
# Runs on the nodes of one round and on their managers. The last check of the role inspects all hosts.
- name: Check the applications
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: applications/check.yml
  vars:
    __swarm_operation: maintain
    __swarm_is_confirmed: true
    __swarm_first_info: __health_info
    __swarm_check_phases: [round_applications, round_applications_again]

- name: Record the verdict for the node
  ansible.builtin.set_fact:
    __maintain_checked:
      broken: "{{ __swarm_applications.broken | default({}) }}"
  when: inventory_hostname in __maintain_inspection.nodes
