# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell a job from a server by the spec of its service (docs/reference/rules.md). Pure.

The history cannot do that: an engine that stops removes the containers of its tasks, and later reports the ended tasks
with a new time. So a server that exited with status 0 on SIGTERM looks like a job that has done its work.
"""

from __future__ import annotations

import enum
import posixpath
import re

from ansible.module_utils.parsing.convert_bool import BOOLEANS_FALSE, BOOLEANS_TRUE

from ...encoding import Json
from ...parsing.text import unquoted
from ..model import has_health_check, is_job
from .storage import BACKUP, mounts_of, writes_to_storage

#: Service label that says whether the tasks are meant to end: `true` or `false`.
JOB = "quorate.swarm.job"
#: The service label by which crazy-max/swarm-cronjob finds the services that it starts.
SCHEDULED = "swarm.cronjob.enable"
#: The labels of the jobs of other schedulers: Cirona, Docker Flow Cron and doco-cd. The last may be on the container.
_OTHER_SCHEDULERS = ("cirona.enable", "com.df.cron", "cd.doco.job.enabled")
#: The key under which a spec that has lost its commands and labels keeps what they showed.
PURPOSE = "Purpose"

#: Seconds of restart delay from which it may be a timer.
_POSSIBLE_TIMER = 30
#: Seconds of restart delay from which it is too long for the back-off of a server.
_CERTAIN_TIMER = 600
_DATABASE_DIRECTORY = re.compile(r"/var/lib/(postgresql|mysql)(/.*)?|/data/db|/bitnami/.+")
#: A first argument that still starts the server of an image: an option, or the name of that server.
_SERVER_ARGUMENT = re.compile(r"-.*|(.*-)?server?|start|agent|postgres|mysqld|mariadbd|mongod|influxd|etcd")


class Purpose(enum.Enum):
    JOB = "job"  #: its tasks are meant to end
    SERVER = "server"  #: its tasks are meant to run all the time
    UNCLEAR = "unclear"  #: its restart policy suits both


def purpose_of(spec: Json) -> Purpose:
    if PURPOSE in spec:
        return Purpose(spec[PURPOSE])
    declared = _label(spec, JOB)
    if is_job(spec) or declared in BOOLEANS_TRUE:
        return Purpose.JOB
    if declared in BOOLEANS_FALSE:
        return Purpose.SERVER
    if is_scheduled(spec) or _has_other_scheduler(spec):
        return Purpose.JOB
    if _offers_a_service(spec):
        return Purpose.SERVER
    if _is_run_of_ofelia(spec):
        return Purpose.JOB
    if restart_condition(spec) == "any":
        if restart_delay(spec) < _POSSIBLE_TIMER:
            return Purpose.SERVER
        if restart_delay(spec) >= _CERTAIN_TIMER:
            return Purpose.JOB
    return Purpose.SERVER if _resembles_a_database(spec) else Purpose.UNCLEAR


def is_declared_job(spec: Json) -> bool:
    """Whether the spec says that a service is a job. Only such a service may leave its local data without an alarm."""
    return purpose_of(spec) is Purpose.JOB


def is_labelled_one_shot(spec: Json) -> bool:
    """Whether a service is a job by a label, and Swarm does not repeat it. Unlike in the job modes, a drain stops it."""
    return is_declared_job(spec) and not is_job(spec) and restart_condition(spec) != "any"


def is_presumed_server(spec: Json) -> bool:
    """Whether a service counts as a server only by its command or restart policy. It needs the whole spec."""
    is_known = _label(spec, JOB) in BOOLEANS_FALSE or _offers_a_service(spec) or _has_database_directory(spec)
    return purpose_of(spec) is Purpose.SERVER and not is_known


def has_invalid_label(spec: Json) -> bool:
    """Whether the label quorate.swarm.job is neither true nor false, and is therefore ignored."""
    return JOB in (spec.get("Labels") or {}) and _label(spec, JOB) not in BOOLEANS_TRUE | BOOLEANS_FALSE


def is_scheduled(spec: Json) -> bool:
    """Whether a scheduler outside Swarm starts the service from time to time."""
    return _label(spec, SCHEDULED) in BOOLEANS_TRUE


def restart_policy(spec: Json) -> Json:
    return (spec.get("TaskTemplate") or {}).get("RestartPolicy") or {}


def restart_condition(spec: Json) -> str:
    """Return the restart condition of a service: `any`, `on-failure` or `none`."""
    return str(restart_policy(spec).get("Condition") or "any")


def restart_delay(spec: Json) -> float:
    """Return the restart delay in seconds; 0 if the spec does not set it."""
    return int(restart_policy(spec).get("Delay") or 0) / 10**9


def _label(spec: Json, name: str) -> str:
    return unquoted((spec.get("Labels") or {}).get(name)).lower()


def _container(spec: Json) -> Json:
    return (spec.get("TaskTemplate") or {}).get("ContainerSpec") or {}


def _has_other_scheduler(spec: Json) -> bool:
    labelled = (spec, _container(spec))
    return any(_label(part, name) in BOOLEANS_TRUE for part in labelled for name in _OTHER_SCHEDULERS)


def _is_run_of_ofelia(spec: Json) -> bool:
    """Whether Ofelia has created a service for one run.

    The original sets no label, and no mount, but limits restarts that it also forbids (mcuadros/ofelia core/runservice.go).
    """
    runs_once = restart_condition(spec) == "none" and restart_policy(spec).get("MaxAttempts") == 1
    return bool(_label(spec, "ofelia.job.name")) or (runs_once and not spec.get("Labels") and not mounts_of(spec))


def _offers_a_service(spec: Json) -> bool:
    is_dumped = _label(spec, f"{BACKUP}.recipe") or _label(spec, f"{BACKUP}.dump")
    has_ports = (spec.get("EndpointSpec") or {}).get("Ports")
    return bool(has_ports or has_health_check(spec.get("TaskTemplate") or {}) or is_dumped)


def _resembles_a_database(spec: Json) -> bool:
    """Whether a service runs the default command of its image on stored data.

    Servers rarely have the restart condition `none`.
    """
    container = _container(spec)
    words = [*(container.get("Command") or ()), *(container.get("Args") or ())]
    if words and not any(map(_SERVER_ARGUMENT.fullmatch, (words[0], posixpath.basename(words[0])))):
        return False
    return _has_database_directory(spec) if restart_condition(spec) == "none" else writes_to_storage(spec)


def _has_database_directory(spec: Json) -> bool:
    writable = (mount for mount in mounts_of(spec) if not mount.get("ReadOnly"))
    return any(_DATABASE_DIRECTORY.fullmatch(mount.get("Target") or "") for mount in writable)
