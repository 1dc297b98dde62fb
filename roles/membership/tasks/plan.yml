---
# The start of join.yml and leave.yml. Nothing has run_once: each host of the play may act for another swarm.
- name: Warn that this role is deprecated
  ansible.builtin.debug:
    msg: >-
      {{ lookup('quorate.swarm.deprecated', 'The role quorate.swarm.membership', use='quorate.swarm.swarm_member') }}

- name: Name the host that is reached by delegation
  ansible.builtin.set_fact:
    __swarm_delegates: ["{{ membership_host }}"] # noqa var-naming[no-role-prefix]

- name: Inspect the swarm
  quorate.swarm.swarm_info:
    gather: [nodes, identity, workloads]
  register: __membership_info

- name: Inspect the host
  quorate.swarm.swarm_info:
    gather: [identity, addresses, workloads, volumes, storage, start]
    service_name: "{{ membership_service_name }}"
    settle_timeout: 10
  register: __membership_found
  delegate_to: "{{ membership_host }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan sees the outcome

- name: Plan the membership change
  quorate.swarm.swarm_plan:
    operation: membership
    phase: "{{ __membership_phase }}"
  register: __membership_plan

- name: Keep tasks with local data on the host
  quorate.swarm.swarm_hold:
    node: "{{ __membership_hold.id }}"
    shared_volumes: "{{ __membership_hold.shared_volumes }}"
  loop: "{{ __membership_plan.holds }}"
  loop_control:
    loop_var: __membership_hold
