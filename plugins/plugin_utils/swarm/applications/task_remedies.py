# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedy for each of Docker's messages about a task. task_causes.py fills in the fields."""

import dataclasses
import re

from ....module_utils import say
from ....module_utils.engine.services.task_errors import MISSING_IMAGE


@dataclasses.dataclass(frozen=True)
class Remedy:
    """The advice and the command for one cause of failing tasks. `{update}` is docker service update, with a pin for local data."""

    text: str
    command: str = ""  #: follows the text after `lead`
    lead: str = ": "
    #: For a service with local data, if this remedy would move or remove its tasks, or take a mount away.
    with_data: Remedy | None = None

    def filled(self, **values: object) -> str:
        """Return the text and the command with their fields filled in."""
        text = say.text(self.text, **values)
        return text + self.lead + say.command(self.command, **values) if self.command else text


def _with_login(text: str) -> Remedy:
    return Remedy(f"{text} docker login", "{update} --with-registry-auth --force {service}", ", then: ")


_OTHER_PLATFORM = Remedy("Use an image for the platform of the nodes")
#: For the messages that match MISSING_IMAGE. The first match counts.
_PULL_REMEDIES = {
    "No such image": _with_login(
        "The registry may be down; the engine's journal on {nodes} has the cause, after 'pulling image'. "
        "Check the image name. For a private registry, run"
    ),
    "no matching manifest": _OTHER_PLATFORM,
    "toomanyrequests|Too Many Requests|rate limit": _with_login(
        "The registry limits pulls. Wait, use a mirror, or run"
    ),
    "HTTP response to HTTPS client": Remedy(
        "The registry has no TLS. Add it to insecure-registries in daemon.json on {nodes}, even if it has a loopback "
        "address, and reload the engine"
    ),
    "x509:": Remedy("Renew the registry's certificate, or put its CA into /etc/docker/certs.d/REGISTRY on {nodes}"),
    r"dial tcp|[Tt]imeout\b|deadline exceeded|status.*: 5\d\d ": Remedy(
        "The engine of {nodes} cannot reach the registry. Check the registry, DNS and the engine's proxy settings"
    ),
    MISSING_IMAGE: _with_login("Check the image name. For a private registry, run"),
}
#: The newest container may still be waiting for its start.
CHECK_OUTPUT = "docker ps -qn2 -f label=com.docker.swarm.service.id={id} | xargs -r docker inspect | grep -w Output"
_READ_CHECK = "The check's output is not in the service's log: {read_check}"
_UNHEALTHY = Remedy(
    "Its health check does not pass. Correct the check or the application, or give a slow one a longer start_period. "
    f"{_READ_CHECK}"
)
STILL_STARTING = Remedy(
    f"A task stays in this state until its volumes are mounted and its health check passes. {_READ_CHECK}"
)
_NEW_NETWORK = (
    "docker network create --driver overlay --subnet SUBNET NEW && "
    "{update} --network-rm {network} --network-add NEW {service}"
)
FULL_NETWORK = Remedy("A network has no free address. Remove tasks from it, or move to a larger one", _NEW_NETWORK)
_SCALE = "docker service scale {service}={running}"
FULL_INGRESS = Remedy(
    "The ingress network has no free address. Remove services with published ports, or run",
    _SCALE,
    with_data=Remedy("The ingress network has no free address. Remove other services with published ports"),
)
OVERLAP = Remedy("Remove the network of the node if nothing needs it, or replace the overlay network", _NEW_NETWORK)
_RESERVE_LESS = "{update} --reserve-memory 0 --reserve-cpu 0 {service}"
_DATA_UNKNOWN = Remedy(
    "The service has local data, and would start without it on any other node. Label or activate the node that has "
    "the data. If that node is lost, see quorate.swarm.restore_data"
)
#: The engine moves each VXLAN interface that it uses out of the host's namespace (moby libnetwork/drivers/overlay).
DELETE_VXLAN = 'ip -brief link show type vxlan | grep -o "^vx-[0-9a-f]*-[0-9a-z]*" | xargs -rn1 ip link delete'
#: Patterns of Docker's messages (moby/swarmkit manager/scheduler/filter.go, manager/allocator) with their remedies. The
#: first match counts. The scheduler also lists the nodes that are merely unavailable, so that comes last.
_REMEDIES = {
    "external connectivity network.*address pool": Remedy(
        "The engine of {nodes} finds no free subnet for its bridge docker_gwbridge; the overlay network is sound. Remove "
        "unused bridge networks there, or add a range that no route covers to default-address-pools in daemon.json. "
        "{restart}"
    ),
    "Pool overlaps|non-overlapping|no available network|allocation for network|local network state": Remedy(
        "A network got no subnet. Replace it with one in a free range", _NEW_NETWORK
    ),
    "error creating vxlan interface: file exists": Remedy(
        "An unused VXLAN interface is left on {nodes}. If the error stays, reboot with quorate.swarm.maintain. "
        "To delete it: {delete_vxlan}"
    ),
    "available IP|ip addresses may be exhausted|no available .*addresses": FULL_NETWORK,
    "insufficient resources": Remedy(
        "Add a node, or reserve less",
        _RESERVE_LESS,
        with_data=Remedy("Free resources on the node with its data, or reserve less", _RESERVE_LESS),
    ),
    "host-mode port already in use": Remedy(
        "Each node can publish the port once. Add a node, or run",
        _SCALE,
        with_data=Remedy("Each node can publish the port once. Free it on the node with the data of the task"),
    ),
    "max replicas per node": Remedy(
        "Add a node, or lift the limit",
        "{update} --replicas-max-per-node 0 {service}",
        with_data=Remedy(
            "Add a node for each new replica. Without the limit, replicas on one node would share their volumes"
        ),
    ),
    "missing plugin": Remedy(
        "Install the volume, network or log plugin on a node",
        with_data=Remedy("Install the volume, network or log plugin on the node with its data"),
    ),
    "unsupported platform": _OTHER_PLATFORM,
    "scheduling constraints": Remedy(
        "Label or activate a node that matches, or run",
        "{update} --constraint-rm {constraint} {service}",
        with_data=_DATA_UNKNOWN,
    ),
    "no suitable node": Remedy(
        "Bring a node back, or set the availability of a drained one to active", with_data=_DATA_UNKNOWN
    ),
    "address already in use|port is already allocated": Remedy(
        "Find the program that has the port on {nodes}", "ss -lntup"
    ),
    "invalid mount config": Remedy(
        "Create the source on {nodes}, or remove the mount",
        "{update} --mount-rm TARGET {service}",
        with_data=Remedy(
            "The source is missing on {nodes}. Mount or restore it there, or pin the service to the node that has it. "
            "Create an empty one only for a new service"
        ),
    ),
    "error while mounting volume|failed to mount local volume|VolumeDriver.Mount": Remedy(
        "Make the storage in the message available to {nodes}: check its server, export and path. If the service names "
        "other storage by now, give the volume a new name, because an existing volume keeps its options"
    ),
    "failed to initialize logging driver": Remedy(
        "No container starts while its log collector is unreachable. Start the collector, or log on the node until the "
        "next deployment",
        "{update} --log-driver local {service}",
    ),
    "no space left on device": Remedy("Check df and df -i on {nodes}. {free_space}"),
    'exec: "|unable to find (user|group)': Remedy(
        "The image cannot run the service's command. Correct the command, entrypoint, user or image, and deploy again"
    ),
    "OCI runtime create failed.*error mounting": Remedy(
        "Correct the mount in the message. Its source on {nodes} and its target must both be files, or both directories"
    ),
    "OCI runtime create failed|failed to start shim|containerd.sock": Remedy(
        "The container runtime of {nodes} has failed. If docker run fails there too, check the last upgrade of containerd, "
        "runc and the kernel, and in LXC that of the outer host. Until it works, do not restart that engine: its running "
        "tasks would not start again"
    ),
    "/overlay2/.*no such file or directory|layer does not exist": Remedy(
        "Files of the image are missing on {nodes}, and a pull does not replace them. If you can pull, build or restore it "
        "again, remove it there with docker image rm, and likewise the images and stopped containers that share its layers. "
        "Do not delete the data root, which has the volumes and the swarm state"
    ),
    "unhealthy container": _UNHEALTHY,
    "non-zero exit": Remedy("Read the application's log", "docker service logs --tail 50 {service}"),
}
OVERLOOKED = Remedy(
    "A node has room, but Swarm overlooks a task whose service was deployed while it waited. Replace it",
    "{update} --force {service}",
)
_LIST_TASKS = "docker service ps --no-trunc {service}"
LIST_TASKS = Remedy("Read the errors of its tasks", _LIST_TASKS)
JUST_STARTING = Remedy(
    "A new task is starting, and counts once its health check passes. If it does not come up, read", _LIST_TASKS
)
#: Without --force, Swarm stops the old task and never schedules the waiting one.
STOP_FIRST = Remedy(
    "The update order is start-first, so the new task waits for what the old one holds. Change the order, also in the "
    "stack file. That interrupts each task",
    "{update} --update-order stop-first --force {service}",
)


def for_message(error: str) -> Remedy | None:
    remedies = _PULL_REMEDIES if re.search(MISSING_IMAGE, error) else _REMEDIES
    return next((remedy for pattern, remedy in remedies.items() if re.search(pattern, error)), None)
