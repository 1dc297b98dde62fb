---
# Joins the hosts that include this file to a swarm as __swarm_role, managers one at a time. A plan provides:
#   __swarm_joining  the JoinStep of each host (plugins/plugin_utils/swarm/nodes/steps.py)
#   __swarm_through  the manager to join through: host, cluster_id and address
#   __swarm_joiner   optional: the host that joins instead of this one, by delegation
#   __swarm_may_be_held  optional: false if the swarm is known to have no held tasks
# A failed join does not stop the other hosts. __swarm_joined holds each result for the report.
- name: "Read the join token for a {{ __swarm_role }}"
  quorate.swarm.swarm_join_token_info:
    role: "{{ __swarm_role }}"
  register: __swarm_token
  delegate_to: "{{ __swarm_through.host }}"
  run_once: true
  no_log: true
  ignore_unreachable: true
  failed_when: false # without a token, the module refuses and says so
  when: __swarm_own_token is not defined # several swarms at once cannot share one token

- name: "Join as a {{ __swarm_role }}"
  quorate.swarm.swarm_member:
    state: "{{ __swarm_role }}"
    cluster_id: "{{ __swarm_through.cluster_id }}"
    join_token: "{{ (__swarm_own_token | default(__swarm_token)).join_token | default('') }}"
    remote_addresses: ["{{ __swarm_through.address }}"]
    advertise_address: "{{ __swarm_step.address }}"
    listen_address: "{{ __swarm_listen | default('', true) }}"
    data_path_address: "{{ __swarm_data_path | default('', true) }}"
    rejoin: "{{ __swarm_step.rejoin }}"
    availability: "{{ __swarm_step.availability | default(omit) }}"
    finish_rejoin: false
  register: __swarm_joined
  delegate_to: "{{ __swarm_joiner | default(inventory_hostname) }}"
  vars: &step
    __swarm_step: "{{ __swarm_joining[__swarm_joiner | default(inventory_hostname)] }}"
    __swarm_listen: >-
      {{ (hostvars[__swarm_joiner].swarm_listen_address if __swarm_joiner is defined else swarm_listen_address)
         | default('') }}
    __swarm_data_path: >-
      {{ (hostvars[__swarm_joiner].swarm_data_path_address if __swarm_joiner is defined else swarm_data_path_address)
         | default('') }}
  throttle: "{{ 1 if __swarm_role == 'manager' else 0 }}"
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the planner handles failures

- name: Rename the restored volumes that are named after the former node
  quorate.swarm.swarm_data_adopt:
    former_nodes: "{{ __swarm_step.adopts }}"
  vars: *step
  delegate_to: "{{ __swarm_joiner | default(inventory_hostname) }}"
  when:
    - __swarm_step.adopts is defined
    - __swarm_joined.node_id | default('', true) | length > 0

- name: Take over the labels and availability of the former node
  quorate.swarm.swarm_node:
    node: "{{ __swarm_joined.node_id }}"
    replaces: "{{ __swarm_step.replaces }}"
    labels: "{{ __swarm_step.merged.labels | default(omit) }}"
    availability: "{{ __swarm_step.merged.availability | default(omit) }}"
  register: __swarm_replaced
  vars: *step
  delegate_to: "{{ __swarm_through.host }}"
  when: __swarm_joined.node_id | default('', true) | length > 0

- name: Apply the labels and availability of a removed node
  quorate.swarm.swarm_node:
    node: "{{ __swarm_joined.node_id }}"
    labels: "{{ __swarm_step.inherits.labels }}"
    availability: "{{ __swarm_step.inherits.availability }}"
    allow_stranded: true
  vars: *step
  delegate_to: "{{ __swarm_through.host }}"
  when:
    - __swarm_step.inherits is defined
    - __swarm_joined.node_id | default('', true) | length > 0

- name: Finish the rejoin
  vars: *step
  when:
    - __swarm_joined.rejoin_unfinished | default(false) or __swarm_step.replaces | length > 0
    - __swarm_joined.node_id | default('', true) | length > 0
  block:
    - name: Wait for the held tasks, and release them
      quorate.swarm.swarm_hold:
        node: "{{ __swarm_joined.node_id }}"
        state: absent
      register: __swarm_released
      delegate_to: "{{ __swarm_through.host }}"
      ignore_errors: true # noqa ignore-errors -- the planner handles failures
      when: __swarm_may_be_held | default(true) | bool

    - name: Reconnect the standalone containers
      quorate.swarm.swarm_member:
        state: "{{ __swarm_role }}"
        cluster_id: "{{ __swarm_through.cluster_id }}"
      delegate_to: "{{ __swarm_joiner | default(inventory_hostname) }}"
      when: __swarm_joined.rejoin_unfinished
