#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_info
short_description: Find the state of a host's Docker Swarm, whatever it is
version_added: 0.1.0
description:
  - Returns what this host's engine, its state directory and, on a manager, its swarm are in.
  - It answers in every state, also when the engine is down or locked, or when the quorum is lost. It fails only when it
    may not read, or cannot.
  - Join tokens and keys are never in the result.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.timeouts.settle
  - quorate.swarm.attributes
requirements:
  - cryptography, to read the certificates
options:
  gather:
    description:
      - What to return besides the state, the engine, the cluster, the managers and the quorum, which always are.
      - V(disk) reads the state directory of this host, for which root is needed. Leave it out when O(docker_host) is
        another host. V(identity) does so too, but does not check the raft store, which takes seconds where it is large.
      - V(containers), V(volumes) and V(addresses) are those of this host. V(addresses) need C(ip).
      - V(packages) and V(reboot) are what its package manager says, which is apt or dnf. For V(packages) it refreshes its lists.
      - V(start) checks whether the engine could start again. It needs root.
      - V(tasks) counts the running tasks of each node.
      - V(workloads) is what the roles need to predict the effect of a restart or a drain on the applications.
    type: list
    elements: str
    choices: [nodes, services, networks, secrets, configs, disk, identity, containers, addresses, packages, reboot, workloads, volumes, start, tasks]
    default: [nodes, services, networks, secrets, configs, disk]
  await_nodes:
    description:
      - IDs of nodes that a manager waits for, in the time of O(settle_timeout), until they are ready, and reachable where they are
        managers. With this option, even an empty list, it also waits until no node is in state V(unknown).
      - What is so after that time is returned.
    type: list
    elements: str
  await_settled:
    description: With V(false), O(await_nodes) waits for its nodes alone, although others are in state V(unknown).
    type: bool
    default: true
seealso:
  - module: quorate.swarm.swarm_quorum
  - module: quorate.swarm.swarm_node
"""

EXAMPLES = r"""
- name: See what this host is in the swarm
  quorate.swarm.swarm_info:
  register: swarm

- name: Stop the play where the quorum is lost
  ansible.builtin.fail:
    msg: "{{ swarm.node.error }}"
  when: swarm.state == 'quorum_lost'

- name: Ask a remote engine
  quorate.swarm.swarm_info:
    docker_host: tcp://10.0.0.11:2376
    validate_certs: true
    gather: [nodes, services]
"""

RETURN = r"""
state:
  description:
    - What this host is in the swarm.
    - V(daemon_down) - no engine answers.
    - V(inactive) - the engine is in no swarm.
    - V(pending) - it is joining, or starting, and has not found the managers.
    - V(locked) - a manager that waits for its unlock key.
    - V(error) - its swarm component failed; RV(node.error) says why.
    - V(worker) - a worker.
    - V(quorum_lost) - a manager whose swarm has no leader, or whose leader reaches less than the majority.
    - V(unsettled) - a manager that gave no decisive answer in O(settle_timeout).
    - V(manager) - a manager of a swarm with a leader and a reachable majority. RV(quorum.healthy) says whether all is well.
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
    is_manager: {description: "Whether it is a manager, even a locked one or one without a leader.", type: bool}
    local_node_state: {description: The engine's C(LocalNodeState)., type: str}
    is_leader: {description: Whether it leads the swarm; null when nobody can tell., type: bool}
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
    version: {description: Its version., type: str}
    api_version: {description: The newest API version that it supports., type: str}
    root_dir: {description: Its data root., type: str}
    hostname: {description: Its host name., type: str}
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
        task_history_limit: {description: Old tasks that are kept per slot., type: int}
        raft: {description: C(Spec.Raft) of the Engine API., type: dict}
        dispatcher: {description: C(Spec.Dispatcher) of the Engine API., type: dict}
        node_certificate_expiry: {description: Nanoseconds for which a node certificate is valid., type: int}
        external_cas: {description: "External CAs, each with C(protocol) and C(url).", type: list, elements: dict}
    autolock: {description: Whether the managers are locked after a restart., type: bool}
    root_ca_sha256: {description: SHA-256 of the root CA certificate. Null when C(cryptography) is missing., type: str}
    root_ca_issued: {description: "When that certificate was made, in UTC. Null likewise.", type: str}
    root_ca_expires: {description: "When that certificate ends, in UTC. Null when C(cryptography) is missing.", type: str}
    root_rotation_in_progress: {description: Whether the root CA is being replaced., type: bool}
    join_tokens_name_root_ca: {description: Whether both join tokens are of this root CA., type: bool}
    node_certificate_expiry: {description: "Nanoseconds for which a node certificate is valid.", type: int}
nodes:
  description: All nodes. Null when nobody can tell, or when V(nodes) is not in O(gather).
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
        - Its part in the quorum, with C(address), C(reachability) and C(leader). Null for a worker, and for a manager by
          role that is no member of the quorum.
      type: dict
    version: {description: Version index of the node object., type: int}
managers:
  description: The members of the quorum; null when nobody can tell.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Node ID., type: str}
    hostname: {description: Host name., type: str}
    address: {description: "Raft address, as IP and port.", type: str}
    reachability: {description: "V(reachable), V(unreachable) or V(unknown).", type: str}
    leader: {description: Whether it leads the swarm., type: bool}
    state: {description: State of the node., type: str}
quorum:
  description: The quorum; null when nobody can tell.
  returned: success
  type: dict
  contains:
    managers: {description: "Members, reachable or not.", type: int}
    reachable: {description: Those that can be reached., type: int}
    majority: {description: How many must be reachable., type: int}
    fault_tolerance: {description: How many may fail when all are reachable., type: int}
    can_lose: {description: How many more may fail now., type: int}
    leader: {description: Node ID of the leader., type: str}
    healthy: {description: "Whether there is a leader, all managers are reachable, and no node is unknown.", type: bool}
    reasons:
      description: Why it is not healthy.
      type: list
      elements: dict
      contains:
        code: {description: An identifier for programs., type: str}
        message: {description: What is wrong., type: str}
        remedy: {description: What to do about it., type: str}
services:
  description: The services, with O(gather=services). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    id: {description: Service ID., type: str}
    name: {description: Its name., type: str}
    mode: {description: "V(replicated), V(global), V(replicated_job) or V(global_job).", type: str}
    desired: {description: Tasks that it should have., type: int}
    running: {description: Tasks that run. Those of lost nodes count until the node is down., type: int}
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
secrets:
  description: The secrets, with O(gather=secrets). Null when they cannot be read. Their values never are.
  returned: success
  type: list
  elements: dict
  contains: &item
    id: {description: The ID., type: str}
    name: {description: The name., type: str}
    version: {description: The version index., type: int}
configs:
  description: The configs, likewise, with O(gather=configs).
  returned: success
  type: list
  elements: dict
  contains: *item
containers:
  description:
    - Names of the containers that run on this engine and are not tasks of a swarm, with O(gather=containers). Draining the
      node leaves them. Null when they cannot be read.
  returned: success
  type: list
  elements: str
workloads:
  description: What runs where, with O(gather=workloads). Null when it cannot be read.
  returned: success
  type: dict
  contains:
    services:
      description:
        - The services in the form of the Engine API, reduced to placement, mounts and policies. Empty unless RV(state=manager).
      type: list
      elements: dict
    tasks: {description: "The tasks that run or are about to, likewise.", type: list, elements: dict}
    nodes: {description: "The nodes as the scheduler sees them, likewise.", type: list, elements: dict}
    containers: {description: Names of the standalone containers that run on this host., type: list, elements: str}
    shared: {description: Volumes and directories of this host that are shared storage., type: list, elements: str}
volumes:
  description: Names of the volumes of this engine, with O(gather=volumes). Null when they cannot be read.
  returned: success
  type: list
  elements: str
start_problems:
  description: Why the engine would not start as a member of its swarm, with O(gather=start). Null when that cannot be checked.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: "V(configuration), V(address), V(state), V(certificate) or V(raft).", type: str}
    message: {description: What is wrong., type: str}
    remedy: {description: What to do., type: str}
stopped_containers:
  description: Names of the standalone containers that an interrupted run has left stopped, with O(gather=start).
  returned: success
  type: list
  elements: str
state_directory:
  description:
    - What the state directory on this host holds, whether the engine runs or not. Null when it may not be read, or when
      neither V(disk) nor V(identity) is in O(gather).
  returned: success
  type: dict
  contains:
    path: {description: The directory., type: str}
    exists: {description: Whether there is swarm state in it., type: bool}
    size: {description: "Bytes of its files, without those that a backup leaves out.", type: int}
    free: {description: Bytes that are free on its file system., type: int}
    snapshot_size: {description: Bytes of the newest raft snapshot; 0 without one., type: int}
    certificate_expires: {description: "When the node certificate ends, in UTC.", type: str}
    root_ca_sha256: {description: SHA-256 of the root CA certificate that this node trusts., type: str}
    key: {description: "V(sealed) by autolock, V(open), or V(absent).", type: str}
    kek_version: {description: Version index at which this node adopted its unlock key., type: int}
    raft:
      description:
        - Position in the raft log, such as C(term), C(commit_index) and C(last_index). Null for a worker, or without V(disk) in
          O(gather).
      type: dict
    node_id: {description: Node ID in the certificate., type: str}
    cluster_id: {description: Cluster ID in the certificate., type: str}
    role: {description: "V(manager) or V(worker), by the certificate.", type: str}
    address: {description: The address under which the swarm knows this node., type: str}
    network: {description: "C(advertise_address), C(listen_address) and C(data_path_address) of this node.", type: dict}
    rejoin:
      description: C(cluster_id), C(node_id) and C(network) of the previous node while a rejoin is unfinished; else null.
      type: dict
    problems: {description: Why an engine would not start from this directory., type: list, elements: str}
addresses:
  description: The addresses of this host but the loopback ones, with O(gather=addresses). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    address: {description: IP address., type: str}
    prefix: {description: Length of its prefix., type: int}
    interface: {description: The interface that has it., type: str}
    kind: {description: "V(permanent), V(leased) where its lifetime is limited, or V(temporary) where it was lent.", type: str}
packages:
  description: The packages of the engine of this host, with O(gather=packages). Null when they cannot be read.
  returned: success
  type: dict
  contains:
    manager: {description: "The package manager: V(apt), V(dnf) or V(dnf5).", type: str}
    names:
      description: Their names, that is the one with C(dockerd) and all others of its version. None when it belongs to no package.
      type: list
      elements: str
    installed:
      description:
        - What is installed, as the C(version) of the engine, and as C(packages), names with versions as M(ansible.builtin.package)
          takes them. Null when the engine belongs to no package.
      type: dict
    available:
      description: What could be installed, likewise. The first one is what the package manager would take by itself.
      type: list
      elements: dict
    held: {description: Packages that an administrator keeps from being upgraded., type: list, elements: str}
    upgrades: {description: Packages that an upgrade of all would change., type: list, elements: str}
reboot_required:
  description:
    - Whether something that is installed is in use only after a reboot, with O(gather=reboot). Null when nobody can tell.
    - On Debian and Ubuntu that is so when C(/run/reboot-required) exists.
  returned: success
  type: bool
tasks:
  description: The number of running tasks on each node that has any, with O(gather=tasks). Null when they cannot be read.
  returned: success
  type: list
  elements: dict
  contains:
    node_id: {description: Node ID., type: str}
    running: {description: "Tasks that run there, as far as the managers know.", type: int}
error:
  description: Kind of the error, such as V(permission_denied) or V(missing_library).
  returned: failure
  type: str
error_details:
  description: Facts about the error.
  returned: failure
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, SETTLE
from ..module_utils.module import run
from ..module_utils.operations.hosts.info import report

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
        ],
        "default": GATHER,
    },
    "await_nodes": {"type": "list", "elements": "str"},
    "await_settled": {"type": "bool", "default": True},
}


def main() -> None:
    run(report, {**DOCKER, **DAEMON, **SETTLE, **ARGUMENTS})


if __name__ == "__main__":
    main()
