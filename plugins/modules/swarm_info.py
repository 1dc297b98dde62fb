#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_info
short_description: Gather facts about an engine and swarm
version_added: 0.1.0
description:
  - Returns the state of this host's engine, its swarm state directory and, on a manager, its swarm.
  - Also succeeds when the engine is down or locked, or the quorum is lost. Fails only when it cannot query the engine
    at all, for example because of missing permissions or libraries.
  - The result never contains join tokens or keys.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.settle
  - quorate.swarm.attributes
requirements:
  - cryptography, to read the certificates
  - crc32c, to verify the raft log, and dnspython, to resolve the names of services; without one, that check is reported as skipped
options:
  gather:
    description:
      - Additional facts to gather. The state, engine, cluster, managers and quorum are always returned.
      - V(disk) reads this host's state directory and requires root. Omit it when O(docker_host) is a remote engine.
        V(identity) does the same without verifying the raft store, which takes seconds for a large store.
      - V(containers), V(volumes) and V(addresses) describe this host. V(addresses) requires C(ip).
      - V(packages) and V(reboot) query apt or dnf. V(packages) refreshes the package lists.
      - V(start) checks whether the engine could start again. It requires root.
      - V(tasks) counts the running tasks on each node.
      - V(errors) collects Docker's messages about a failed engine and about tasks that do not run. Some are read from
        the systemd journal, which requires root.
      - V(ports) tests the swarm's ports from this host to the managers and to a sample of the other nodes. It opens TCP
        connections and, as root, sends ICMP echo requests through the ingress network. A blocked port costs 2.5 seconds.
      - V(clock) reads the clocks of the host and the controller.
      - V(workloads) is used by the roles to predict how a restart or a drain affects applications.
      - V(storage) is used by the roles to locate application data, even if the engine is down. Added in 1.1.0.
      - V(engine_setup) is used by the roles to compare an engine with its successor. Added in 1.3.0.
      - V(data) is used by the roles to plan data backups. It includes the backup commands in service labels.
      - V(applications) and V(overlay) are used by the roles to check the applications. V(applications) includes
        V(services), V(networks), V(workloads) and RV(task_problems). Both were added in 1.1.0.
    type: list
    elements: str
    choices: [nodes, services, networks, secrets, configs, disk, identity, containers, addresses, packages, reboot, workloads, volumes, start, tasks,
              errors, ports, clock, data, applications, overlay, storage, engine_setup]
    default: [nodes, services, networks, secrets, configs, disk]
  await_nodes:
    description:
      - On a manager, wait until the nodes with these IDs are ready and, if they are managers, reachable. Any value,
        even an empty list, also waits until no node is in state V(unknown).
      - After O(settle_timeout) the module returns the current state without failing.
    type: list
    elements: str
  await_settled:
    description: If V(false), O(await_nodes) ignores other nodes that are in state V(unknown).
    type: bool
    default: true
  await_services:
    description:
      - On a manager, wait until all tasks of the services with these IDs have run for 10 seconds. A task for which the
        scheduler finds no node is awaited for 20 seconds only.
      - After O(settle_timeout) the module returns the current state without failing.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  unstartable_services:
    description:
      - For those of O(await_services) that are expected to lack an image or a bind source, the IDs of their eligible nodes.
      - The wait for such a service ends when all these nodes have rejected a task for that reason, or one node if it is global.
    type: dict
    default: {}
    version_added: 1.3.0
  await_overlay:
    description: With O(gather=overlay), wait up to O(settle_timeout) while this node's overlay networks are still converging.
    type: bool
    default: false
    version_added: 1.1.0
  await_probation:
    description:
      - IDs of services. The module first waits until the tasks that they run now are ten seconds old, or have passed a health check of their spec.
      - Unlike O(await_services), it does not wait for missing tasks. A worker waits for its own tasks only.
    type: list
    elements: str
    default: []
    version_added: 1.2.0
  ended_tasks:
    description: IDs of tasks that O(await_services) does not count, because their containers are known to have ended.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  archive_directory:
    description: Used by the roles to find the archives on a former manager. See RV(held_state).
    type: path
    version_added: 2.0.0
seealso:
  - module: quorate.swarm.swarm_quorum
  - module: quorate.swarm.swarm_node
"""

EXAMPLES = r"""
- name: Gather swarm facts
  quorate.swarm.swarm_info:
  register: swarm

- name: Fail if the quorum is lost
  ansible.builtin.fail:
    msg: "{{ swarm.node.error }}"
  when: swarm.state == 'quorum_lost'

- name: Query a remote engine over TLS
  quorate.swarm.swarm_info:
    docker_host: "tcp://{{ manager_address }}:2376"
    validate_certs: true
    ca_path: /etc/docker/tls/ca.pem
    client_cert: /etc/docker/tls/cert.pem
    client_key: /etc/docker/tls/key.pem
    gather: [nodes, services]
  register: remote
"""

RETURN = r"""
state:
  description:
    - The state of this host in the swarm.
    - V(daemon_down) - the engine does not respond.
    - V(inactive) - the engine is not in a swarm.
    - V(pending) - the node is joining or starting, and has not reached a manager yet.
    - V(locked) - a manager that waits for its unlock key.
    - V(error) - the engine's swarm component failed; see RV(node.error).
    - V(worker) - a worker.
    - V(quorum_lost) - a manager whose swarm has no leader, or whose leader reaches less than the majority.
    - V(unsettled) - the engine hangs, or a manager gave no conclusive response within O(settle_timeout).
    - V(manager) - a manager of a swarm with a leader and a reachable majority. See also RV(quorum.healthy).
  returned: success
  type: str
  sample: manager
node:
  description: This host's own node. Values are null while the engine is down.
  returned: success
  type: dict
  contains:
    id: {description: "Node ID; empty when the engine is in no swarm, or locked.", type: str}
    address: {description: Address of this host as it is known to the swarm., type: str}
    hostname: {description: Host name of the engine., type: str}
    is_manager: {description: "Whether the node is a manager, even if locked or leaderless.", type: bool}
    local_node_state: {description: The engine's C(LocalNodeState)., type: str}
    is_leader: {description: Whether the node is the leader; null if unknown., type: bool}
    error: {description: Why this engine cannot be used as a manager; empty when it can., type: str}
    remote_managers:
      description: The managers that this node knows of.
      type: list
      elements: dict
      contains:
        id: {description: Node ID., type: str}
        address: {description: "Raft address, as IP and port.", type: str}
engine:
  description: The engine. Values are null while it is down.
  returned: success
  type: dict
  contains:
    version: {description: Engine version., type: str}
    api_version: {description: The newest API version that it supports., type: str}
    root_dir: {description: Data root directory., type: str}
    hostname: {description: Host name., type: str}
    unused_image_store:
      description: V(classic) or V(containerd).
      returned: if that image store has images, and the engine uses the other one
      type: str
      version_added: 1.2.0
    hung_process:
      description:
        - V(containerd) or V(dockerd). The module then waits no longer for the engine.
        - Needs systemd, and an O(settle_timeout) of at least 12.
      returned: if the engine's service is active, and has not told its version within 12 seconds
      type: str
      version_added: 2.0.0
    active_units:
      description:
        - While the engine does not respond, the active systemd units that run it or can start it, such as
          C(docker.socket). Otherwise empty.
      type: list
      elements: str
      version_added: 1.1.0
cluster:
  description: The cluster object; null unless RV(state=manager).
  returned: success
  type: dict
  contains:
    id: {description: Cluster ID., type: str}
    created: {description: When the swarm was created., type: str}
    data_path_port: {description: UDP port of the overlay networks., type: int}
    default_address_pool: {description: Subnets from which networks get their addresses., type: list, elements: str}
    subnet_size: {description: Prefix length of these networks., type: int}
    spec:
      description: Settings of the swarm, without secrets.
      type: dict
      contains:
        labels: {description: Labels of the swarm., type: dict}
        task_history_limit: {description: Number of old tasks kept per slot., type: int}
        raft: {description: C(Spec.Raft) of the Engine API., type: dict}
        dispatcher: {description: C(Spec.Dispatcher) of the Engine API., type: dict}
        node_certificate_expiry: {description: Validity period of node certificates in nanoseconds., type: int}
        external_cas: {description: "External CAs, each with C(protocol) and C(url).", type: list, elements: dict}
    autolock: {description: Whether the managers are locked after a restart., type: bool}
    root_ca_sha256: {description: SHA-256 of the root CA certificate. Null when C(cryptography) is missing., type: str}
    root_ca_issued: {description: "Issue time of the root CA, in UTC. Null without C(cryptography).", type: str}
    root_ca_expires: {description: "Expiry time of the root CA, in UTC. Null without C(cryptography).", type: str}
    root_rotation_in_progress: {description: Whether the root CA is being replaced., type: bool}
    join_tokens_name_root_ca: {description: Whether both join tokens match this root CA., type: bool}
    node_certificate_expiry: {description: "Validity period of node certificates in nanoseconds.", type: int}
nodes:
  description: All nodes. Null if unknown, or when V(nodes) is not in O(gather).
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: Host name. It need not be unique., type: str}
    role: {description: V(manager) or V(worker)., type: str}
    availability: {description: "V(active), V(pause) or V(drain).", type: str}
    state: {description: "V(ready), V(down), V(unknown) or V(disconnected).", type: str}
    address: {description: IP address., type: str}
    labels: {description: Node labels., type: dict}
    engine_version: {description: Version of its engine., type: str}
    manager:
      description:
        - Manager status, with C(address), C(reachability) and C(leader). Null for a worker, and for a node that has
          the manager role but is not in the quorum.
      type: dict
    version: {description: Version index of the node object., type: int}
managers:
  description: The members of the quorum; null if unknown.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: Host name., type: str}
    address: {description: "Raft address, as IP and port.", type: str}
    reachability:
      description:
        - V(reachable), V(unreachable) or V(unknown).
        - Of the members that share a raft address, at most one is reachable, even if Docker lists them all as reachable.
      type: str
    leader: {description: Whether the node is the leader., type: bool}
    state: {description: State of the node., type: str}
quorum:
  description: The quorum; null if unknown.
  returned: success
  type: dict
  contains:
    managers: {description: "Number of managers, reachable or not.", type: int}
    reachable: {description: Number of reachable managers., type: int}
    majority: {description: Number of managers that must be reachable., type: int}
    fault_tolerance: {description: Number of managers that may fail when all are reachable., type: int}
    can_lose:
      description: Number of additional managers that may fail now. It does not rely on a follower whose node is down.
      type: int
    leader: {description: Node ID of the leader., type: str}
    healthy: {description: "Whether there is a leader, all managers are reachable, and no node is unknown.", type: bool}
    reasons:
      description: Why the quorum is unhealthy.
      type: list
      elements: dict
      contains:
        code: {description: Machine-readable identifier., type: str}
        message: {description: What is wrong., type: str}
        remedy: {description: How to fix it., type: str}
services:
  description: The services, with O(gather=services). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Service ID., type: str}
    name: {description: Service name., type: str}
    mode: {description: "V(replicated), V(global), V(replicated_job) or V(global_job).", type: str}
    desired: {description: Desired number of tasks. A global task that waits for its restart is included., type: int}
    running:
      description:
        - Number of tasks that should run and do run. Unlike in C(docker service ls), a task does not count if its node
          is down, or while it is in a crash loop.
      type: int
    start_first: {description: "Whether its updates start a new task before the old one stops.", type: bool}
networks:
  description: The networks of the swarm, with O(gather=networks). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: The ID., type: str}
    name: {description: The name., type: str}
    version: {description: "The version index. Only with an engine that reports one; Docker does not.", type: int}
    encrypted: {description: Whether its traffic between nodes is encrypted., type: bool}
    ingress: {description: Whether it is the network of the routing mesh., type: bool}
    subnets: {description: Its subnets. Empty if Swarm could not allocate any., type: list, elements: str}
secrets:
  description: The secrets, with O(gather=secrets). Null when they cannot be read. Values are never returned.
  returned: success
  type: list
  elements: dict
  contains: &item
    id: {description: The ID., type: str}
    name: {description: The name., type: str}
    version: {description: The version index., type: int}
configs:
  description: The configs without their data, with O(gather=configs). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains: *item
containers:
  description:
    - Names of the running standalone containers, with O(gather=containers). Draining the node does not
      affect them. Null when they cannot be read.
  returned: success
  type: list
  elements: str
workloads:
  description: Services and their placement, with O(gather=workloads). Null when it cannot be read.
  returned: success
  type: dict
  contains:
    activities:
      description:
        - What each service is doing, by its ID. Empty unless RV(state=manager).
        - One of V(running), V(resting), V(finished), V(stopped), V(never started) and V(failing).
      type: dict
      version_added: 1.2.0
    abandoned:
      description: By the ID of a server, the IDs of the nodes with an ended task that its restart policy leaves down.
      type: dict
      version_added: 1.3.0
    anonymous_volumes:
      description: The anonymous volumes to which the tasks of this host have written, with C(task_id), C(target) and C(is_cache).
      type: list
      elements: dict
      version_added: 2.0.0
    possibly_finished:
      description: IDs of the services that only resemble servers, and are down after an exit with status 0.
      type: list
      elements: str
      version_added: 1.4.0
    anchors:
      description: By the ID of a finished job, the IDs of the nodes whose removal makes Swarm run it again.
      type: dict
      version_added: 1.2.0
    jobs:
      description: IDs of the services whose tasks are meant to end.
      type: list
      elements: str
      version_added: 1.2.0
    services:
      description:
        - The services in Engine API format, reduced to placement, mounts and policies. Empty unless RV(state=manager).
      type: list
      elements: dict
    tasks: {description: "Running and starting tasks. Only on a manager.", type: list, elements: dict}
    nodes: {description: "The nodes as the scheduler sees them. Only on a manager.", type: list, elements: dict}
    containers: {description: Names of the standalone containers that run on this host., type: list, elements: str}
    shared: {description: Volumes and directories of this host that are shared storage., type: list, elements: str}
volumes:
  description: Names of the volumes of this engine, with O(gather=volumes). Null when they cannot be read.
  returned: success
  type: list
  elements: str
data:
  description: What data backups are planned from, with O(gather=data). Null when it cannot be read.
  returned: success
  type: dict
  contains:
    volumes: {description: "The volumes of this engine, and why any cannot be backed up.", type: list, elements: dict}
    images: {description: The images of this engine., type: list, elements: dict}
    keeps_digests: {description: Whether a saved image keeps its registry digest., type: bool}
    services: {description: "On a manager, the image, backup labels, replicas and tasks of each service.", type: list, elements: dict}
    bare_parents:
      description: The read-only paths that have no files of their own, each with the data paths inside it.
      type: dict
      version_added: 1.4.0
    lineages: {description: Which backed-up data each volume and path holds., type: list, elements: dict}
    links: {description: The real path of each source of a bind mount that has a symbolic link in it., type: dict}
    remotes: {description: An identifier of the storage behind each network volume and network mount point., type: dict}
    anonymous_mounts: {description: The anonymous volumes with content below other mounts of tasks., type: list, elements: dict, version_added: 1.3.0}
    routes: {description: The directories and symbolic links on the way to each local path that a task mounts., type: dict, version_added: 1.4.0}
    read_only_paths: {description: "Why each read-only bind mount of a task is backed up only by name, if it is.", type: dict, version_added: 1.3.0}
    standalone: {description: "The name, image and mounts of each started standalone container.", type: list, elements: dict, version_added: 1.3.0}
    postgresql_volumes: {description: The volumes in use that have a PostgreSQL cluster., type: list, elements: str, version_added: 1.3.0}
    writers: {description: The writable mounts of standalone containers., type: list, elements: dict}
    lock: {description: The run that has the data lock of this host. Null if there is none., type: dict, version_added: 1.1.0}
    storage: {description: What M(quorate.swarm.swarm_storage_info) returns as C(storage)., type: dict}
storage:
  description:
    - The volumes and task containers of this host, with O(gather=storage), as M(quorate.swarm.swarm_storage_info) returns them.
    - Null if the engine hangs.
  returned: success
  type: dict
  version_added: 1.1.0
applications:
  description: What the applications are judged by, with O(gather=applications). Null when it cannot be read.
  returned: success
  type: dict
  version_added: 1.1.0
  contains:
    storage: {description: "The volumes and task containers of this host, as M(quorate.swarm.swarm_storage_info) returns them.", type: dict}
    local_tasks: {description: IDs of the tasks whose containers run on this host., type: list, elements: str}
    listening: {description: "The ports bound on all addresses, such as V(8080/tcp). Null for a remote engine.", type: list, elements: str}
    local_networks: {description: "The networks of this engine alone, each with C(name) and C(subnets).", type: list, elements: dict}
    engine_started:
      description: When the engine created its default bridge network, which it does at each start. Empty if unknown.
      type: str
      version_added: 1.2.0
    container_ports:
      description: By the ID of a local task, the ports that its container was created to publish, such as V(80/tcp).
      type: dict
      version_added: 1.4.0
    host_mode_ports:
      description: On a manager, by service ID, the container ports that all its tasks should publish in host mode.
      type: dict
      version_added: 1.4.0
    history: {description: "On a manager, all tasks, including those that have ended.", type: list, elements: dict}
    running: {description: "On a manager, the IDs of the tasks that count in RV(services[].running).", type: list, elements: str}
    on_probation: {description: Those of them that started less than 10 seconds ago., type: list, elements: str}
    plugins: {description: "On a manager, the IDs of the services that install a plugin.", type: list, elements: str}
    published:
      description: On a manager, the published ports.
      type: list
      elements: dict
      contains:
        service_id: {description: Service ID., type: str}
        port: {description: The published port., type: int}
        protocol: {description: "V(tcp), V(udp) or V(sctp).", type: str}
        mode: {description: V(ingress) or V(host)., type: str}
overlay:
  description:
    - What this node sees of its overlay networks, with O(gather=overlay). Null unless RV(state) is V(manager) or V(worker).
      A value that is null was not checked.
  returned: success
  type: dict
  version_added: 1.1.0
  contains:
    checked_at: {description: Time of the probes in seconds since 1970., type: float}
    networks:
      description: The overlay networks on this node.
      type: list
      elements: dict
      contains:
        id: {description: Network ID., type: str}
        name: {description: Network name., type: str}
        ingress: {description: Whether it is the network of the routing mesh., type: bool}
        encrypted: {description: Whether its traffic between nodes is encrypted., type: bool}
        peers: {description: "The addresses of its gossip peers, including this node.", type: list, elements: str}
        tasks: {description: "C(service), C(address) and C(created) of each task that runs here.", type: list, elements: dict}
        unannounced: {description: "C(id) and C(service) of each task that runs here, but gets no traffic.", type: list, elements: dict}
        mtu: {description: Its MTU., type: int}
        paths:
          description: For each probed node, its C(address), the C(largest) packet that it answered, and, with O(gather=ports), whether it answered C(tcp).
          type: list
          elements: dict
        names: {description: "For each C(service), whether its name C(resolves), and the addresses of its C(tasks).", type: list, elements: dict}
    absent:
      description: The nodes that should be gossip peers, but are not.
      type: list
      elements: dict
      contains:
        node_id: {description: Node ID., type: str}
        address: {description: IP address., type: str}
        port_error: {description: Why its gossip port cannot be reached; empty if it is open., type: str}
        other_keys: {description: Whether its gossip could not be decrypted., type: bool}
    ipvs: {description: Whether the kernel has IPVS., type: bool}
    firewall_rules: {description: Whether the engine's forwarding and NAT rules are in place., type: bool}
    not_checked: {description: "The probes that were impossible, each with the reason.", type: list, elements: str}
start_problems:
  description: Why the engine would not start as a member of its swarm, with O(gather=start). Null when that cannot be checked.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: "V(configuration), V(address), V(state), V(certificate) or V(raft).", type: str}
    message: {description: What is wrong., type: str}
    remedy: {description: How to fix it., type: str}
stopped_containers:
  description: Names of the standalone containers that an interrupted run has left stopped, with O(gather=start).
  returned: success
  type: list
  elements: str
state_directory:
  description:
    - This host's swarm state directory, even if the engine is stopped. Null when it cannot be read, or when
      neither V(disk) nor V(identity) is in O(gather).
  returned: success
  type: dict
  contains:
    path: {description: The directory., type: str}
    exists: {description: Whether it contains swarm state., type: bool}
    size: {description: "Size in bytes, excluding files that a backup skips.", type: int}
    free: {description: Free bytes on its file system., type: int}
    free_inodes: {description: Those of its file system. Null if that has no limit., type: int, version_added: 1.2.0}
    image_store:
      description: The directory of the images.
      returned: with O(gather=disk), if it is on another file system
      type: str
      version_added: 1.3.0
    image_store_free: {description: Free bytes there., returned: with C(image_store), type: int, version_added: 1.3.0}
    snapshot_size: {description: Size of the newest raft snapshot in bytes; 0 without one., type: int}
    certificate_valid_from: {description: "When the node certificate becomes valid, in UTC.", type: str}
    certificate_expires: {description: "When the node certificate expires, in UTC.", type: str}
    root_ca_sha256: {description: SHA-256 of the root CA certificate that this node trusts., type: str}
    root_ca_expires: {description: "When that certificate expires, in UTC.", type: str, version_added: 1.2.0}
    key: {description: "V(sealed) by autolock, V(open), or V(absent).", type: str}
    kek_version: {description: Version index at which this node adopted its unlock key., type: int}
    raft:
      description:
        - Position in the raft log, such as C(term), C(commit_index) and C(last_index). Null for a worker, or without V(disk) in
          O(gather).
      type: dict
    node_id: {description: "Node ID in the certificate or, without one, in the raft log.", type: str}
    cluster_id: {description: Cluster ID in the certificate., type: str}
    role: {description: "V(manager) or V(worker), according to the certificate. V(manager) if there is only a raft log.", type: str}
    address: {description: The address under which the swarm knows this node., type: str}
    network: {description: "C(advertise_address), C(listen_address) and C(data_path_address) of this node.", type: dict}
    join_address: {description: "The address through which this node has joined, or empty.", type: str, version_added: 1.2.0}
    managers: {description: C(id) and C(address) of each manager that this node looks for at its start., type: list, elements: dict}
    rejoin:
      description: C(cluster_id), C(node_id) and C(network) of the previous node while a rejoin is unfinished; else null.
      type: dict
    origin:
      description:
        - The C(node_id), C(created) and C(last_index) of the archive from which this directory was restored, the requested
          point in time C(at), and when it was C(restored).
      returned: if a restore has recorded it
      type: dict
      version_added: 1.4.0
    problems: {description: Why an engine would not start from this directory., type: list, elements: str}
addresses:
  description: This host's non-loopback addresses, with O(gather=addresses). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    address: {description: IP address., type: str}
    prefix: {description: Prefix length., type: int}
    interface: {description: Network interface., type: str}
    kind: {description: "V(permanent), V(leased) (limited lifetime) or V(temporary) (added by this collection).", type: str}
forwarded_addresses:
  description:
    - With O(gather=addresses), the raft address of this manager if it is on no interface, but a connection to it arrives at
      this manager, as it does behind NAT. Null when the engine is down.
  returned: success
  type: list
  elements: str
packages:
  description: This host's engine packages, with O(gather=packages). Null when they cannot be read.
  returned: success
  type: dict
  contains:
    manager: {description: "The package manager: V(apt), V(dnf) or V(dnf5).", type: str}
    names:
      description: The package that owns C(dockerd) and all others with the same version. Empty if no package owns it.
      type: list
      elements: str
    installed:
      description:
        - The installed engine C(version), and its C(packages) as versioned names for M(ansible.builtin.package).
          Null if the engine was not installed from a package.
      type: dict
    available:
      description: Installable releases, in the same format. The first is the package manager's default candidate.
      type: list
      elements: dict
    held: {description: Packages that are held or version-locked., type: list, elements: str}
    upgrades: {description: Packages that a full upgrade would change., type: list, elements: str}
engine_setup:
  description:
    - With O(gather=engine_setup), the engine's minimum API version, image store, plugins, limit of open files, and the
      settings that services depend on. The content is internal, and may change.
  returned: success
  type: dict
  version_added: 1.3.0
engine_uses:
  description: Which parts of RV(engine_setup) each service relies on. Null unless RV(state=manager). Internal too.
  returned: success
  type: dict
  version_added: 1.3.0
reboot_required:
  description:
    - Whether installed updates require a reboot, with O(gather=reboot). Null if unknown.
    - On Debian and Ubuntu this means that C(/run/reboot-required) exists.
  returned: success
  type: bool
tasks:
  description: The number of running tasks on each node that has any, with O(gather=tasks). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    node_id: {description: Node ID., type: str}
    running: {description: "Number of tasks that run, counted as in RV(services[].running).", type: int}
engine_error:
  description:
    - Docker's message about an engine that is down, pending or in state error, with O(gather=errors). It comes from the
      Engine API or the journal. Empty if there is none, as after a clean stop.
  returned: success
  type: str
  sample: "panic: invalid freelist page: 0, page type is unknown<00>"
held_state:
  description: Copies of a swarm's state on this host, with O(archive_directory). Null when they cannot be listed.
  returned: success
  type: dict
  version_added: 2.0.0
  contains:
    archives:
      description: The archives that are not encrypted, in that directory and in the one for the last recovery point.
      type: list
      elements: dict
      contains:
        path: {description: The file., type: str}
        changed_at: {description: Its ctime in seconds since 1970., type: float}
        is_of_point: {description: Whether it is in the directory for the last recovery point., type: bool}
    set_aside: {description: State directories of a manager that were set aside., type: list, elements: str}
unanswered:
  description: The error of each read that has failed, and has left a value null.
  returned: if a read has failed
  type: list
  elements: str
  version_added: 2.0.0
unused_states:
  description: Swarm state directories in other usual data roots than the one that the engine uses, with O(gather=errors).
  returned: success
  type: list
  elements: str
  sample: [/var/lib/docker/swarm]
  version_added: 1.1.0
symptoms:
  description: What only this node sees of its tasks, with O(gather=errors).
  returned: success
  type: dict
  version_added: 1.2.0
  contains:
    crashes:
      description: The task containers that crashed or failed their health check in the last hour, with C(task), C(started), C(status) and C(out_of_memory).
      type: list
      elements: dict
    covered_mounts: {description: "By task ID, its mounted paths that a later mount on the host has covered.", type: dict}
    dead_containers: {description: "By task ID, the container that is listed as running without a process.", type: dict, version_added: 2.0.0}
    deleted_mounts: {description: "By task ID, its volumes and bound directories that were deleted since its start.", type: dict, version_added: 2.0.0}
    owed_hooks: {description: "By service, since when its command after a backup is owed on this host.", type: dict, version_added: 2.0.0}
    ip_forward: {description: Whether the kernel forwards IPv4 packets. Null for a remote engine., type: bool}
    engine_disabled: {description: Whether systemd would not start the engine at boot., type: bool}
    volume_origins: {description: "By name, the device and server, or the plugin, of each volume that has one.", type: dict}
    wanted_origins: {description: "By service ID, the devices and servers that its mounts ask for. Only on a manager.", type: dict}
    missing_references:
      description: By service ID, the removed secrets and configs that its spec refers to. Only on a manager.
      type: dict
      version_added: 2.0.0
unattached_containers:
  description:
    - The engine's error for each standalone container on an overlay network that its restart policy has failed to start,
      by name, with O(gather=errors).
  returned: success
  type: dict
  version_added: 1.1.0
task_problems:
  description:
    - Why tasks do not run, with O(gather=errors). Covers services that lack tasks or have an unfinished update, with at
      most three entries for each. Null unless RV(state=manager).
  returned: success
  type: list
  elements: dict
  contains:
    service_id: {description: Service ID., type: str}
    state: {description: "State of the tasks, such as V(new), V(pending), V(rejected) or V(failed).", type: str}
    error:
      description:
        - Docker's message, with credentials and the values of environment variables masked. For state V(new), only the
          leader has one.
      type: str
    tasks: {description: Number of tasks with this state and error., type: int}
    node_ids: {description: The nodes to which they were assigned., type: list, elements: str}
    seconds: {description: Age of the oldest of them., type: int}
    networks: {description: "In state V(new), the IDs of the networks in which they need an address.", type: list, elements: str}
ports:
  description: Whether this host reaches other nodes, with O(gather=ports). Null if the engine is down, locked, in state error or in no swarm.
  returned: success
  type: dict
  contains:
    probes:
      description: The attempts. One to a node that is down fails too. For gossip over UDP, only failures are listed.
      type: list
      elements: dict
      contains:
        purpose: {description: "V(cluster), V(gossip) or V(overlay).", type: str}
        protocol: {description: V(tcp) or V(udp)., type: str}
        address: {description: IP address of the other node., type: str}
        port: {description: "The port. Null for V(overlay), which uses RV(cluster.data_path_port).", type: int}
        error: {description: Why the attempt failed; empty if it succeeded., type: str}
    gossip_peers: {description: Addresses of the nodes in the ingress network. Only on a manager., type: list, elements: str}
    gossip_seconds: {description: Seconds since this node joined the ingress network., type: int}
    replaced_sessions: {description: How often another registration of this node ended its session in the last minute., type: int, version_added: 1.2.0}
clock:
  description: Times in seconds since 1970, with O(gather=clock).
  returned: success
  type: dict
  contains:
    started: {description: The host's time when the module started., type: float}
    finished: {description: The host's time when the module finished., type: float}
    controller_before: {description: The controller's time before it started the module., type: float}
    controller_after: {description: The controller's time when it had the result., type: float}
error:
  description: Error kind, such as V(permission_denied) or V(missing_library).
  returned: failure
  type: str
error_details:
  description: Machine-readable error details.
  returned: failure
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, SETTLE
from ..module_utils.module import run
from ..module_utils.operations.facts.info import report

GATHER = ["nodes", "services", "networks", "secrets", "configs", "disk"]
ARGUMENTS: dict[str, t.Any] = {
    "gather": {
        "type": "list",
        "elements": "str",
        "choices": [
            *GATHER,
            "identity",
            "containers",
            "addresses",
            "packages",
            "reboot",
            "workloads",
            "volumes",
            "start",
            "tasks",
            "errors",
            "ports",
            "clock",
            "data",
            "applications",
            "overlay",
            "storage",
            "engine_setup",
        ],
        "default": GATHER,
    },
    "await_nodes": {"type": "list", "elements": "str"},
    "archive_directory": {"type": "path"},
    "await_settled": {"type": "bool", "default": True},
    "unstartable_services": {"type": "dict", "default": {}},
    "await_services": {"type": "list", "elements": "str", "default": []},
    "await_overlay": {"type": "bool", "default": False},
    "await_probation": {"type": "list", "elements": "str", "default": []},
    "ended_tasks": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    run(report, {**DOCKER, **DAEMON, **SETTLE, **ARGUMENTS})


if __name__ == "__main__":
    main()
