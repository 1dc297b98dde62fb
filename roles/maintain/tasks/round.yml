---
# Ansible runs looped includes in the order in which the hosts' results arrive. Each host therefore loops over all
# rounds up to its own, which makes that order the planned one. The managers stay for all rounds of __maintain_group.
- name: Maintain the nodes of this round
  ansible.builtin.include_tasks: node.yml
  when: __maintain_round == __maintain_plan.turns[__maintain_group][inventory_hostname] | default([]) | length

- name: Select the hosts that check the applications
  quorate.swarm.swarm_plan:
    operation: maintain
    phase: inspect
  register: __maintain_inspection
  run_once: true

- name: Check the applications before the next node
  ansible.builtin.include_tasks: applications.yml
  when: inventory_hostname in __maintain_inspection.hosts
