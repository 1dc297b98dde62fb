# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the standalone containers again that an engine stop has ended.

Swarm replaces its tasks, but not a container of `docker run`. A restart policy does not help either if the container is
on an overlay network and the node is locked or drained when the engine starts. So the running containers are recorded in
the engine's data root before a stop. The record survives a reboot and a killed run, and any later run can finish it.
"""

from __future__ import annotations

import dataclasses
import functools
import json
import shlex
import typing as t
from pathlib import Path

from ... import say
from ...encoding import Json
from ...engine.client import Engine
from ...engine.model import TASK_ID_LABEL
from ...engine.survey import survey
from ...errors import EngineError, Refused, SwarmError, Unreachable, Unsettled
from ...host.disk import replace_file
from ...host.files import translate_os_errors
from ...module import Host
from ...parsing.json_documents import BadJson, read_json, require_shape
from ...redaction import redacted
from ...results.engine import ContainerStarts
from ...wait import watch

#: The record is beside the state directory, which a restore replaces and an engine may empty.
RECORD = "quorate-swarm-containers.json"
VERSION = 1
#: Seconds for a start. The engine waits 20 s for the managers to attach a container to an overlay network.
_START = 60.0
#: Seconds during which a failed start is tried again. The managers may still hold the container's previous address.
_RETRY = 30.0


@dataclasses.dataclass(frozen=True)
class Container:
    """A standalone container that was running.

    Attributes:
        started_at: When that run began. If it differs later, the container has run again since the stop.
        needs_swarm: Whether it is attached to a network of the swarm.
        auto_remove: Whether it was created with `--rm`, so that the stop deletes it.
        engine_instance: The Daemon.instance() that ran it. While that still runs, no engine stop has ended the container.
    """

    id: str
    name: str
    started_at: str
    needs_swarm: bool
    auto_remove: bool
    engine_instance: str


def remember_containers(host: Host) -> list[Container]:
    """Record the running standalone containers, and return them. Check mode writes nothing.

    Call it before Daemon.arm() or Daemon.start_later(), which then start the containers too. Containers that an earlier
    run has left stopped stay in the record.
    """
    try:
        running = _running(host)
        containers = [*stopped_containers(host), *running]
    except (Unreachable, Unsettled) as error:
        if isinstance(error, Unsettled):
            host.warn("The engine does not list its containers, so standalone containers will not be started again.")
        running = []
        containers = recorded_containers(host)
    _write(host, containers)
    host.daemon.after_start = _start_commands(host, containers)
    return running


def stopped_containers(host: Host) -> list[Container]:
    """Return the recorded standalone containers that an engine stop has ended, and that have not run since."""
    return [
        container
        for container in _interrupted(host)
        if _is_left_stopped(container, _inspect(host.engine, container.id))
    ]


def unattached_containers(engine: Engine) -> dict[str, str]:
    """Return the error of each container on an overlay network that its restart policy has failed to start, by name.

    An engine tries once, when it starts. That fails on a node that is up before its managers.
    """
    params = {"all": "true", "filters": json.dumps({"status": ["exited"]})}
    errors = {}
    for listed in engine.call("GET", "/containers/json", attempted="list the containers", params=params):
        if _is_task(listed) or not _needs_swarm(listed):
            continue
        found = _inspect(engine, listed["Id"])
        if found is None or found["HostConfig"]["RestartPolicy"]["Name"] in ("", "no"):
            continue
        if found["State"].get("Error"):
            errors[found["Name"].lstrip("/")] = redacted(found["State"]["Error"])
    return errors


def start_containers(host: Host, *, drained: bool = False) -> ContainerStarts:
    """Start the recorded containers in their original order, and warn about each that does not run afterwards.

    Without a record it makes no request. Check mode only reports.

    Args:
        host: This host. Its engine answers.
        drained: The caller knows that the node is drained, which a worker cannot find out, and will call again later.
    """
    outcome = ContainerStarts()
    stopped = []
    for container in sorted(_interrupted(host), key=lambda container: container.started_at):
        found = _inspect(host.engine, container.id)
        if _is_left_stopped(container, found):
            stopped.append(container)
        elif found is None and _inspect(host.engine, container.name) is None:
            outcome.removed.append(container.name)
            why = "was created with --rm, so stopping it deleted it" if container.auto_remove else "no longer exists"
            host.warn(f"The standalone container {container.name} {why}. Create it again if you need it.")
    attached = [container.name for container in stopped if container.needs_swarm]
    if attached:
        obstacle = "the node is drained" if drained else _attachment_obstacle(host.engine)
        outcome.waiting = dict.fromkeys(attached, obstacle) if obstacle else {}
    startable = [container for container in stopped if container.name not in outcome.waiting]
    if not host.check:
        outcome.failed = _start_all(host.engine, startable)
    outcome.started = [container.name for container in startable if container.name not in outcome.failed]
    _write(host, [container for container in stopped if container.name not in outcome.started])
    for name, cause in {**({} if drained else outcome.waiting), **outcome.failed}.items():
        start = say.command("docker start {}", name)
        host.warn(f"The standalone container {name} is still stopped: {cause}. To start it later: {start}")
    return outcome


def recorded_containers(host: Host) -> list[Container]:
    """Read the standalone containers that were recorded before an engine stop. Raises Refused if it is damaged or of a newer format."""
    path = _path(host)
    try:
        record = read_json(path, {"version": int})
        if record["version"] != VERSION:
            raise ValueError(f"format version {record['version']} is not supported")
        require_shape(record, {"containers": [Container]}, str(path))
        return [Container(**entry) for entry in record["containers"]]
    except (FileNotFoundError, NotADirectoryError, PermissionError):  # only root stops engines
        return []
    except (OSError, ValueError, TypeError) as error:
        remedy = "Start the containers that it lists with 'docker start', then delete the file"
        cause = error.cause if isinstance(error, BadJson) else say.quoted(error)
        raise Refused(f"read {path}", cause, remedy) from error


def _interrupted(host: Host) -> list[Container]:
    """Return the recorded containers whose engine has stopped since. Any other has ended by itself, or was stopped by the user."""
    recorded = recorded_containers(host)
    instance = host.daemon.instance() if recorded else ""
    return [container for container in recorded if not instance or container.engine_instance != instance]


def _path(host: Host) -> Path:
    return host.state.path.parent / RECORD


def _write(host: Host, containers: t.Sequence[Container]) -> None:
    if host.check or list(containers) == recorded_containers(host):
        return
    with translate_os_errors(f"record the standalone containers in {_path(host)}"):
        if containers:
            record = {"version": VERSION, "containers": [dataclasses.asdict(container) for container in containers]}
            replace_file(_path(host), json.dumps(record, indent=2).encode())
        else:
            _path(host).unlink()


def _running(host: Host) -> list[Container]:
    engine = host.engine
    containers = []
    instance = functools.lru_cache(host.daemon.instance)
    for listed in engine.call("GET", "/containers/json", attempted="list the containers"):
        found = None if _is_task(listed) else _inspect(engine, listed["Id"])
        if found is not None:
            containers.append(
                Container(
                    id=found["Id"],
                    name=found["Name"].lstrip("/"),
                    started_at=found["State"]["StartedAt"],
                    needs_swarm=_needs_swarm(found),
                    auto_remove=bool(found["HostConfig"].get("AutoRemove")),
                    engine_instance=instance(),
                )
            )
    return containers


def _is_task(listed: Json) -> bool:
    return TASK_ID_LABEL in (listed.get("Labels") or {})


def _needs_swarm(container: Json) -> bool:
    """Whether a container is attached to a swarm network.

    Swarm network IDs have 25 characters, local IDs 64. Listing the networks would hang without a quorum.
    """
    networks = (container.get("NetworkSettings") or {}).get("Networks") or {}
    return any(len(network.get("NetworkID") or "") == 25 for network in networks.values())


def _inspect(engine: Engine, container: str) -> Json | None:
    try:
        return t.cast(Json, engine.call("GET", f"/containers/{container}/json", attempted=f"inspect {container}"))
    except EngineError as error:
        if error.details.get("status") == 404:
            return None
        raise


def _is_left_stopped(container: Container, found: Json | None) -> bool:
    return found is not None and not found["State"]["Running"] and found["State"]["StartedAt"] == container.started_at


def _attachment_obstacle(engine: Engine) -> str:
    """Say why this node cannot attach a container to a network of the swarm; empty if no reason is known."""
    found = survey(engine)
    if found.state not in ("manager", "worker"):
        return f"its overlay network is unavailable while the node is in state {found.state}"
    if found.this_node is not None and found.this_node.availability == "drain":
        return "the node is drained"
    return ""


def _start_all(engine: Engine, containers: t.Sequence[Container]) -> dict[str, str]:
    """Start containers, and return the engine's error for each that does not start."""
    failed = {container.name: "" for container in containers}

    def attempt() -> list[Container]:
        pending = [container for container in containers if container.name in failed]
        for container in pending:
            try:
                engine.call("POST", f"/containers/{container.id}/start", attempted="start it", timeout=_START)
                del failed[container.name]
            except SwarmError as error:
                failed[container.name] = error.cause
        return [container for container in containers if container.name in failed and container.needs_swarm]

    watch(attempt, lambda worth_retrying: not worth_retrying, first=list(containers), timeout=_RETRY)
    return failed


def _start_commands(host: Host, containers: t.Sequence[Container]) -> list[str]:
    """Build the shell commands that start the containers when this process is gone. The record stays for the next run to check."""
    docker = ["timeout", str(int(_START)), "docker"]
    if host.engine.base_url.startswith("unix:"):
        docker += ["--host", host.engine.base_url]
    ordered = sorted(containers, key=lambda container: container.started_at)
    return [shlex.join([*docker, "start", container.id]) for container in ordered if not container.auto_remove]
