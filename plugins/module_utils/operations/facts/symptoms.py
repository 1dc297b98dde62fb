# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the faults of this node's tasks that the managers cannot see."""

from __future__ import annotations

import contextlib
import dataclasses
import re
import time
import typing as t
from pathlib import Path

from ...data.volumes.lock import holder
from ...data.volumes.owed_hooks import owed_hooks
from ...data.volumes.successors import source_of
from ...encoding import Json
from ...engine.client import QUICK, Engine
from ...engine.model import TASK_ID_LABEL
from ...engine.services.previous_spec import missing_references
from ...engine.services.volume_origins import actual_origins, wanted_origins
from ...errors import EngineError
from ...host import boot
from ...host.engine_process import PROC
from ...module import Host
from ...results.info import Crash, SymptomsInfo
from ...workloads.workload import volumes_of
from ..hosts.task_mounts import container_processes, covered_mounts, deleted_mounts, inspect_container

#: The status in a listing. The engine counts minutes up to an hour (docker/go-units, HumanDuration).
_RECENT_ERROR = re.compile(r"Exited \([1-9]\d*\) .*(second|minute)")
_RECENT_SUCCESS = re.compile(r"Exited \(0\) .*(second|minute)")
_MOST_CRASHES = 100
#: Seconds in which the engine notices an ordinary exit.
_EXIT_SECONDS = 1
_DEFAULT_HEALTH_RETRIES = 3
_IP_FORWARD = Path("/proc/sys/net/ipv4/ip_forward")


def host_symptoms(host: Host, services: t.Iterable[Json]) -> SymptomsInfo:
    """Gather the symptoms of the tasks, and the host settings that can cause faults. Only a manager has `services`."""
    services = list(services)
    has_unit = host.engine.base_url.startswith("unix:") and host.daemon.systemd
    return dataclasses.replace(
        symptom_facts(host.engine),
        engine_disabled=has_unit and boot.is_disabled(host.run, host.params["service_name"]),
        volume_origins=actual_origins(volumes_of(host.engine)),
        wanted_origins=wanted_origins(services),
        owed_hooks=_owed_hooks(host.state.path.parent),
        missing_references=missing_references(host.engine, services),
    )


def _owed_hooks(data_root: Path) -> dict[str, str]:
    """Return by service since when its command `after` is owed. While a backup runs, that is as it should be."""
    owed = {hook.service: since for hook, since in owed_hooks(data_root)}
    run = holder() if owed else None
    return {} if run and run.expires_in is None else owed


def symptom_facts(engine: Engine) -> SymptomsInfo:
    """Gather the symptoms of this node's tasks."""
    tasks = {
        container["Labels"][TASK_ID_LABEL]: container
        for container in engine.containers()
        if TASK_ID_LABEL in (container.get("Labels") or ())
    }
    crashes = list(_crashes(engine, tasks))
    if not engine.base_url.startswith("unix:"):
        return SymptomsInfo(crashes)
    ip_forward = None
    with contextlib.suppress(OSError):
        ip_forward = _IP_FORWARD.read_bytes().strip() != b"0"
    deleted: dict[str, list[str]] = {}
    processes = container_processes() if tasks else {}
    for container, mount in deleted_mounts(engine, tasks.values(), processes):
        deleted.setdefault(container["Labels"][TASK_ID_LABEL], []).append(source_of(mount))
    dead = _dead_containers(engine, tasks, processes)
    return SymptomsInfo(
        crashes, _covered_mounts(engine, tasks), ip_forward, deleted_mounts=deleted, dead_containers=dead
    )


def _dead_containers(engine: Engine, tasks: t.Mapping[str, Json], processes: t.Container[str]) -> dict[str, str]:
    """Return the containers that the engine lists as running, although their process has ended, by task ID.

    The engine misses an exit while containerd is frozen.
    """
    running = {task: container for task, container in tasks.items() if container["State"] == "running"}
    suspects = {task: container for task, container in running.items() if container["Id"] not in processes}
    return {task: container["Id"] for task, container in suspects.items() if _has_no_process(engine, container)}


def _has_no_process(engine: Engine, container: Json) -> bool:
    """Whether the engine cannot list a container's processes, and still takes it for running a moment later."""
    with contextlib.suppress(EngineError):
        engine.call(
            "GET", f"/containers/{container['Id']}/top", attempted="list a container's processes", timeout=QUICK
        )
        return False
    time.sleep(_EXIT_SECONDS)
    with contextlib.suppress(EngineError):  # it has just been removed
        state = inspect_container(engine, container)["State"]
        return bool(state["Running"]) and not (PROC / str(state["Pid"])).exists()
    return False


def _crashes(engine: Engine, tasks: t.Mapping[str, Json]) -> t.Iterator[Crash]:
    exited = [task for task, container in tasks.items() if _RECENT_ERROR.match(container.get("Status", ""))]
    clean = [task for task, container in tasks.items() if _RECENT_SUCCESS.match(container.get("Status", ""))]
    for task in [*exited, *clean][:_MOST_CRASHES]:
        with contextlib.suppress(EngineError):  # it has just been removed
            details = inspect_container(engine, tasks[task])
            state = details["State"]
            if task in exited or _has_failed_health_check(details):
                yield Crash(task, state["StartedAt"], state["ExitCode"], state["OOMKilled"])


def _has_failed_health_check(details: Json) -> bool:
    """Whether an ended container had used up its retries. Its health status is unhealthy after any stop."""
    failures = (details["State"].get("Health") or {}).get("FailingStreak", 0)
    check = details.get("Config", {}).get("Healthcheck") or {}
    return bool(failures >= (check.get("Retries") or _DEFAULT_HEALTH_RETRIES))


def _covered_mounts(engine: Engine, tasks: t.Mapping[str, Json]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for container, mount in covered_mounts(engine, tasks.values()):
        found.setdefault(container["Labels"][TASK_ID_LABEL], []).append(mount["Source"])
    return found
