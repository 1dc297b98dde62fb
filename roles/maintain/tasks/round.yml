---
# Ansible runs looped includes in the order in which the hosts' results arrive. Each host therefore loops over all
# rounds up to its own, which makes that order the planned one.
- name: Maintain the nodes of this round
  ansible.builtin.include_tasks: node.yml
  when: __maintain_round == __maintain_plan.nodes[inventory_hostname].round
