---
argument_specs:
  main:
    short_description: Deprecated. Use the module swarm_member
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_member) instead.
      - Makes a host join or leave a swarm, from a manager.
      - Has only the entry points C(join), C(leave) and C(undisturbed).
    options: &options
      membership_host: &host
        description: The inventory host, which is reached by delegation.
        type: str
        required: true
      membership_cluster_id: &cluster_id
        description: ID of the swarm.
        type: str
        required: true
      membership_role:
        description: The role with which the host joins.
        type: str
        choices: [manager, worker]
        default: manager
      membership_former:
        description:
          - Former nodes of the host. Give them as M(quorate.swarm.swarm_info) listed them. The host gets the labels and
            availability of one with its host name, unless it has its own. Those of them that are still listed are then
            removed.
        type: list
        elements: dict
        default: []
      membership_info:
        description: A recent result of M(quorate.swarm.swarm_info) for the host, used if its state cannot be read.
        type: dict
        default: {}
      membership_advertise_address:
        description: Address with which the host joins. By default its C(swarm_advertise_address).
        type: str
        default: ""
      membership_remote_address:
        description: Address and port at which the host reaches the manager. By default the manager's raft address.
        type: str
        default: ""
      membership_service_name: &service_name
        description: Name of the engine's service on the host.
        type: str
        default: docker
      membership_wait_timeout: &wait_timeout
        description: Seconds to wait for each step.
        type: int
        default: 120
  join:
    short_description: Deprecated. Use the module swarm_member
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_member) instead.
      - Joins a host to this manager's swarm.
      - An existing member does not rejoin. If the engine is stopped, its state is quarantined and it is started.
    options: *options
  leave:
    short_description: Deprecated. Use the module swarm_member
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_member) instead.
      - Makes a worker or a demoted manager leave its swarm.
      - Tasks with local data are held for the host until it joins again. Its entry stays in the node list.
    options:
      membership_host: *host
      membership_cluster_id: *cluster_id
      membership_service_name: *service_name
      membership_wait_timeout: *wait_timeout
  undisturbed:
    short_description: Deprecated. Use the module swarm_member
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_member) instead.
      - Waits until no other operation keeps the engine of a host stopped.
      - Fails if the host's dead man's switch is still armed after the timeout. An unreachable host is skipped.
    options:
      membership_host: *host
      membership_wait_timeout: *wait_timeout
