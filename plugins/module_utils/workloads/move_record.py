# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of a move of data in the labels of the swarm. Pure; docs/reference/labels_and_host_files.md has the format.

A deployment replaces the labels of a service, and a node may be removed. The swarm's own labels survive both.
"""

from __future__ import annotations

import dataclasses
import enum
import hashlib
import json
import typing as t

from .. import say
from ..encoding import Json, encode
from ..engine.services.activity import Activity
from ..engine.services.storage import LocalData, mounts_of
from ..errors import Refused
from .overrides.record_label import PARSE_ERRORS, UNREADABLE, json_record
from .overrides.registry import unreadable_labels
from .overrides.restoring_label import RESTORING, restored_point

MOVE = "quorate.swarm.move"
#: Begins the label, followed by a service name, of each node on which a move has left data of that service.
HOME = "quorate.swarm.home."
#: Begins the ID of a move, which stands for the recovery point in the label of a stopped service.
MOVE_ID = "move-"
CONTINUE_MOVE = say.playbook("move_data")
CANCEL_MOVE = say.playbook("move_data", {"move_data_cancel": "true"})
FINISH_MOVE = say.text(
    "To finish that move, run: {}. To cancel it, add {}", CONTINUE_MOVE, say.options({"move_data_cancel": "true"})
)
DISCARD_WRITES = say.text(
    "To return to the older data of the source, run: {}",
    say.playbook("move_data", {"move_data_cancel": "true", "move_data_discard_writes": "true"}),
)
#: Version 1 lacks the fields activity, has_served, last_task and strays.
_VERSION = 2
_T = t.TypeVar("_T")


class MovePhase(enum.Enum):
    """The phases of a move. Each phase is recorded before its first change."""

    COPYING = "copying"  #: the services run on the source
    STOPPED = "stopped"  #: they stop, and the source is set aside
    VERIFIED = "verified"  #: the target has a complete copy, which is put in place
    STARTED = "started"  #: the services may have written to that copy
    DONE = "done"  #: only temporary files are left


@dataclasses.dataclass(frozen=True)
class MovedData:
    """A volume or a bind mount. Its name on the target differs if it contains the node's name."""

    kind: str
    source: str
    target: str
    options: dict[str, str]  #: of a volume
    mount: str  #: the mount point at or above it on the source
    target_mount: str
    is_inner: bool  #: whether other data of the move contains it

    def __str__(self) -> str:
        return str(LocalData(self.kind, self.source))


@dataclasses.dataclass(frozen=True)
class MovedService:
    """A service before and after the move. `nodes` has a node ID for each slot, and `homes` those with the label HOME."""

    id: str
    name: str
    mounts: str  #: see mounts_digest()
    former_nodes: list[str]
    nodes: list[str]
    former_constraints: list[str]
    constraints: list[str]
    former_homes: list[str]
    homes: list[str]
    activity: Activity = Activity.RUNNING  #: see move_tasks.activity_for_move()

    @property
    def is_restarted(self) -> bool:
        """Whether the move restarts this service. Other services only get new constraints, after a successful move."""
        return self.activity not in (Activity.FINISHED, Activity.NEVER_STARTED)

    @property
    def is_awaited(self) -> bool:
        return bool(self.nodes) and self.activity is Activity.RUNNING


@dataclasses.dataclass(frozen=True)
class Stray:
    """A task that a deployment has started during the move, on other data than its own."""

    service: str
    node: str  #: ID
    hostname: str
    data: list[str]  #: the volumes and paths that it could write to


@dataclasses.dataclass(frozen=True)
class Move:
    """Data that goes from one node to another, with all services that use it."""

    id: str
    source: str  #: node ID
    target: str
    data: list[MovedData]
    services: list[MovedService]
    sources: list[str]  #: of all moves of its run, so that a later run does not move anything twice
    queued: list[str]  #: the names of the services that its run was to move next
    phase: MovePhase = MovePhase.COPYING
    returns: bool = False  #: whether it is being taken back
    has_served: bool = False  #: whether a task that can write has run well on the target
    last_task: str = ""  #: when the newest task from before the stop was created
    strays: list[Stray] = dataclasses.field(default_factory=list)

    @property
    def names(self) -> str:
        return ", ".join(service.name for service in self.services)

    @property
    def tasks_on_target(self) -> list[str]:
        """The tasks, as SERVICE.SLOT, that run on the target after the move."""
        return [
            f"{service.name}.{slot}"
            for service in self.services
            for slot, node_id in enumerate(service.nodes, 1)
            if node_id == self.target
        ]

    @property
    def has_stopped(self) -> bool:
        """Whether the move has stopped its services, and still controls them."""
        return self.phase not in (MovePhase.COPYING, MovePhase.DONE)

    @property
    def may_be_in_place(self) -> bool:
        """Whether a task could use the target's copy."""
        return self.phase in (MovePhase.VERIFIED, MovePhase.STARTED)

    def label(self) -> str:
        return json.dumps({"version": _VERSION, **encode(self)}, separators=(",", ":"))

    @classmethod
    def parse(cls, given: Json | None) -> Move:
        """Parse a module's option `move`. Raises Refused."""
        try:
            return _move_of(given or {})
        except PARSE_ERRORS as error:
            raise Refused("read the option move", "it is malformed", "Use the role quorate.swarm.move_data") from error

    @classmethod
    def of(cls, labels: t.Mapping[str, str] | None) -> Move | None:
        """Return the unfinished move of a swarm with these labels. Raises Refused."""
        if not labels or MOVE not in labels:
            return None
        try:
            return _move_of(json_record(labels[MOVE], Move, 1, _VERSION))
        except PARSE_ERRORS as error:
            raise Refused(f"read the label {MOVE} of the swarm", UNREADABLE, "Use the release that wrote it") from error


def _move_of(record: Json) -> Move:
    data = [_instance(MovedData, fields) for fields in record["data"]]
    services = []
    for fields in map(dict, record["services"]):
        activity = Activity(fields.get("activity", Activity.RUNNING.value))
        services.append(_instance(MovedService, {**fields, "activity": activity}))
    strays = [_instance(Stray, fields) for fields in record.get("strays", ())]
    parsed = {"data": data, "services": services, "strays": strays, "phase": MovePhase(record["phase"])}
    return _instance(Move, {"has_served": False, "last_task": "", **record, **parsed})


def _instance(kind: t.Callable[..., _T], record: Json) -> _T:
    return kind(**{field.name: record[field.name] for field in dataclasses.fields(t.cast(t.Any, kind))})


def mounts_digest(spec: Json) -> str:
    """Return a digest of a service's volumes and paths. Their names may contain Go templates, which Ansible must not render."""
    sources = sorted(mount["Source"] for mount in mounts_of(spec) if mount.get("Source"))
    return hashlib.sha256(json.dumps(sources).encode()).hexdigest()[:16]


def home_constraint(service: str) -> str:
    """Return the constraint that confines a service to the nodes with its HOME label. Constraints have no "or"."""
    return f"node.labels.{HOME}{service}==true"


def is_being_moved(spec: Json) -> bool:
    """Whether a service was stopped by a move, as opposed to a restore."""
    return RESTORING not in unreadable_labels(spec) and restored_point(spec).startswith(MOVE_ID)
