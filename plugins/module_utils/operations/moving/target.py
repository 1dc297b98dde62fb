# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps of a move on the node that gets the data."""

from __future__ import annotations

import dataclasses
import json
from pathlib import Path

from ... import say
from ...address import LOOPBACK
from ...data.containers.docker_command import DockerCommand
from ...data.files import selinux, trees
from ...data.volumes.lineage import write_lineage
from ...errors import CopyFailed, Refused
from ...host.critical import uninterrupted
from ...host.disk import replace_file
from ...module import Host
from ...parsing.json_documents import read_json
from ...results.data_move import DataMoveResult, Origin
from ...transfer.rsync import Route, RsyncMirror
from ...transfer.session import Session
from ...workloads.move_record import Move, MovePhase
from ..restore_data.restore_checks import require_unused, volumes_here
from . import passes
from .inspection import require_plain
from .move_staging import TargetStaging, discard_all
from .source import offer_name


class MoveTarget:
    """Implements the states of swarm_data_move on the target node."""

    def __init__(self, host: Host, move: Move) -> None:
        self._params = host.params
        self._move = move
        self._volumes = volumes_here(host)
        self._session = Session()
        self._route = Route(self._session, host.params["address"], host.params["port"])
        locations = (self._volumes.locate({**vars(data), "source": data.target}) for data in move.data)
        self._all = [TargetStaging(self._volumes, location, move.id) for location in locations]
        #: The data that is copied, by its position in the move.
        self._outer = {number: arrival for number, arrival in enumerate(self._all) if not move.data[number].is_inner}

    def prepare(self) -> DataMoveResult:
        self._require_same_disks()
        self._require_vacant()
        certificate = self._session.open()
        docker = DockerCommand(self._params)
        for image in self._params["images"]:
            if not docker.image_id(image):
                docker.pull(image)
        for arrival in self._outer.values():
            arrival.prepare()
        return DataMoveResult(certificate=certificate)

    def connect(self) -> DataMoveResult:
        self._session.require_open()
        self._session.trust(self._params["peer"])
        replace_file(self._origins_file, json.dumps(self._params["origins"]).encode())
        for arrival, origin in zip(self._all, self._origins()):
            arrival.finish_parents(origin.parents)
        if self._route.address == LOOPBACK:
            return DataMoveResult(route_problem="the source does not have its advertised address")
        return DataMoveResult(route_problem=self._route.problem())

    def copy(self) -> DataMoveResult:
        if self._move.phase is not MovePhase.COPYING:
            return DataMoveResult(changed=False)
        return self._copy(is_final=False)

    def verify(self) -> DataMoveResult:
        result = self._copy(is_final=True)
        if result.done:
            for arrival in self._outer.values():
                arrival.mark_ready()
        return result

    def move_into_place(self) -> DataMoveResult:
        self._require_same_disks()
        if self._move.phase is MovePhase.STARTED and all(arrival.location.path.exists() for arrival in self._all):
            return DataMoveResult(changed=False, set_aside=self._set_aside())  # a prune may have removed the records
        for arrival in self._outer.values():
            arrival.require_ready()
        self._require_vacant()
        self._session.open()  # its absence later shows that a restart of this host has ended the tasks
        origins = self._origins()
        for arrival, origin in zip(self._all, origins):
            arrival.location = dataclasses.replace(arrival.location, labels=origin.labels)
        with uninterrupted():
            for arrival in self._outer.values():
                arrival.put_in_place()
            for location, origin in zip((arrival.location for arrival in self._all), origins):
                if location.data.kind == "volume" and not self._volumes.exists(location.data.source):
                    self._volumes.create(location.data.source, labels=location.labels, options=location.options)
                if origin.lineage:
                    write_lineage(
                        self._volumes,
                        location,
                        origin.lineage,
                        is_restore=True,
                        is_chosen=True,
                        chosen_for=self._move.tasks_on_target,
                    )
            trees.flush(self._volumes.root / "volumes")  # the engine does not sync the options of a volume
        return DataMoveResult(set_aside=self._set_aside())

    def withdraw(self) -> DataMoveResult:
        self._session.close()
        self._require_same_disks()
        placed = [arrival for arrival in self._outer.values() if arrival.progress in ("moving", "moved")]
        require_unused(self._volumes, placed, replaces=True, timeout=self._params["wait_timeout"], verb="move")
        with uninterrupted():
            kept = [arrival.withdraw() for arrival in self._outer.values()]
        return DataMoveResult(set_aside=list(filter(None, kept)))

    def clean_up(self) -> DataMoveResult:
        self._session.close()
        set_aside = self._set_aside()
        if self._params["keep_copy"]:
            set_aside += filter(None, [arrival.keep_partial_copy() for arrival in self._outer.values()])
        discard_all(self._volumes, self._outer.values())
        return DataMoveResult(set_aside=set_aside)

    def _require_same_disks(self) -> None:
        for number, arrival in self._outer.items():
            arrival.require_mount(self._move.data[number].target_mount)

    def _require_vacant(self) -> None:
        """Check again that no data is in the way, because some may have appeared during the copy."""
        pending = [arrival for arrival in self._outer.values() if not arrival.is_in_place]
        require_unused(self._volumes, pending, replaces=True, timeout=self._params["wait_timeout"], verb="move")
        for arrival in pending:
            require_plain(arrival)
            if arrival.progress != "moving" and arrival.has_content and self._params["existing"] != "set_aside":
                remedy = say.text("To set that content aside, add {}", say.options({"move_data_existing": "set_aside"}))
                raise Refused(f"move {arrival.location}", "it already has content on the target", remedy)

    def _copy(self, *, is_final: bool) -> DataMoveResult:
        self._require_same_disks()
        self._session.require_open()
        if not self._params["follow"]:
            if problem := self._route.problem():
                remedy = "Open a move_data_port between the two nodes, or set AllowTcpForwarding yes for both"
                raise CopyFailed("reach the source", problem, remedy)
            work = passes.Passes(self._session, self._mirrors(is_final=is_final))
            passes.start(self._session, work.copy_final if is_final else work.copy_live)
        progress = passes.follow(self._route)
        return DataMoveResult(done=progress is None, progress=progress)

    def _mirrors(self, *, is_final: bool) -> list[RsyncMirror]:
        origins = self._origins()
        remote_shell = self._route.remote_shell()
        return [
            RsyncMirror(
                title=str(self._move.data[number]),
                remote_shell=remote_shell,
                offer=offer_name(number, is_final=is_final),
                path=arrival.content,
                is_directory=origins[number].is_directory,
                skips_labels=origins[number].has_selinux_labels != selinux.labels_files(arrival.workspace.path),
            )
            for number, arrival in self._outer.items()
        ]

    @property
    def _origins_file(self) -> Path:
        """The file with the source's metadata, which lets a verified copy be moved into place without the source."""
        return self._outer[min(self._outer)].workspace.path / "origins"

    def _origins(self) -> list[Origin]:
        return [Origin(**fields) for fields in read_json(self._origins_file, [Origin])]

    def _set_aside(self) -> list[str]:
        return [arrival.set_aside for arrival in self._outer.values() if arrival.was_moved and arrival.set_aside]
