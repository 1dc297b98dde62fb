# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the steps of a move on the node that the data leaves.

The data is set aside before its last pass. So nothing can write to it after it was read, whatever Swarm starts meanwhile.
"""

from __future__ import annotations

from ...address import LOOPBACK
from ...data.files import selinux, trees
from ...data.volumes.lineage import lineage_file, read_lineage, replace_record
from ...data.volumes.parent_directories import describe_parents
from ...host.critical import uninterrupted
from ...module import Host
from ...results.data_move import DataMoveResult, Origin
from ...transfer import server
from ...transfer.session import Session
from ...workloads.move_record import Move
from ..restore_data.restore_checks import require_unused, volumes_here
from .inspection import require_plain
from .move_staging import SourceStaging, discard_all

#: Seconds for which the server outlives a dead controller, on top of the wait for the containers.
_IDLE_TIMEOUT = 180


def offer_name(number: int, *, is_final: bool) -> str:
    """Return the name, such as `live0` or `final0`, under which the source offers one volume or bind mount to the target."""
    return f"{'final' if is_final else 'live'}{number}"


class MoveSource:
    """Implements the states of swarm_data_move on the source node."""

    def __init__(self, host: Host, move: Move) -> None:
        self._host = host
        self._move = move
        self._volumes = volumes_here(host)
        self._session = Session()
        self._all = [SourceStaging(self._volumes, self._volumes.locate(vars(data)), move.id) for data in move.data]
        #: The data that is copied, by its position in the move.
        self._outer = {
            number: departure for number, departure in enumerate(self._all) if not move.data[number].is_inner
        }

    def lost(self) -> list[str]:
        """List the data of the move that is gone from the source. Raises Refused if a disk is not mounted, which proves nothing."""
        self._require_same_disks()
        return [str(departure.location.data) for departure in self._outer.values() if departure.is_lost]

    def offer(self) -> DataMoveResult:
        params = self._host.params
        self._require_data()
        certificate = self._session.open()
        self._session.trust(params["peer"])
        self._offer(is_final=False)
        own = self._host.engine.local_state().node_address or LOOPBACK
        idle_timeout = _IDLE_TIMEOUT + params["wait_timeout"]
        address, port = server.start(self._session, own, params["port"], idle_timeout=idle_timeout)
        origins = [self._origin(departure) for departure in self._all]
        return DataMoveResult(certificate=certificate, address=address, port=port, origins=origins)

    def vacate(self) -> DataMoveResult:
        self._session.require_open()
        self._require_data()
        self._await_containers()
        with uninterrupted():
            for departure in self._outer.values():
                departure.vacate()
        self._await_containers()  # one that started just before the rename still has the directory
        self._offer(is_final=True)
        return DataMoveResult(set_aside=self._set_aside())

    def reinstate(self) -> DataMoveResult:
        self._session.close()
        self._require_same_disks()
        if any(departure.progress == "moving" for departure in self._outer.values()):
            self._await_containers()
        skipped = [
            departure for departure in self._outer.values() if self._host.params["skip_lost"] and departure.is_lost
        ]
        with uninterrupted():
            kept = [departure.reinstate() for departure in self._outer.values() if departure not in skipped]
        for departure in skipped:
            departure.remove_if_empty()
        trees.flush(self._volumes.root)
        return DataMoveResult(set_aside=list(filter(None, kept)))

    def clean_up(self) -> DataMoveResult:
        self._session.close()
        set_aside = self._set_aside()
        emptied = (
            departure
            for departure in self._outer.values()
            if departure.is_lost or not trees.has_content(departure.current)
        )
        lacking = {str(departure.current): "it has no data" for departure in emptied}
        rewritten = [
            str(departure.location.data)
            for departure in self._outer.values()
            if departure.is_vacated and departure.has_content
        ]
        if set_aside and not self._move.returns:
            for departure in self._all:
                record = lineage_file(self._volumes, departure.location)
                if record.exists():
                    replace_record(record, None)
                departure.remove_if_empty()
        discard_all(self._volumes, self._outer.values())
        return DataMoveResult(set_aside=set_aside, lacking=lacking, rewritten=rewritten)

    def _require_same_disks(self) -> None:
        for number, departure in self._outer.items():
            departure.require_mount(self._move.data[number].mount)

    def _require_data(self) -> None:
        self._require_same_disks()
        for departure in self._outer.values():
            require_plain(departure)
            departure.require_data()

    def _offer(self, *, is_final: bool) -> None:
        paths = {offer_name(number, is_final=is_final): departure.current for number, departure in self._outer.items()}
        server.offer(self._session, paths)

    def _origin(self, departure: SourceStaging) -> Origin:
        path = departure.current
        lineage = read_lineage(self._volumes, departure.location)
        labels = dict(departure.location.labels)
        parents = describe_parents(departure.location)
        return Origin(path.is_dir(), selinux.labels_files(path), labels, lineage, parents)

    def _set_aside(self) -> list[str]:
        return [
            departure.set_aside
            for departure in self._outer.values()
            if departure.progress == "moving" and not departure.is_lost
        ]

    def _await_containers(self) -> None:
        require_unused(self._volumes, self._all, replaces=True, timeout=self._host.params["wait_timeout"], verb="move")
