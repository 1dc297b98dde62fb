# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each host of a swarm sees of the overlay networks, and which of these views can be compared."""

import dataclasses
import functools
import typing as t

from ....module_utils.results.overlay import AbsentPeer, OverlayInfo, OverlayNetwork
from ...framework.planning.host_info import HostInfo, HostInfos


def proves_open_port(networks: t.Iterable[OverlayNetwork], address: str) -> bool:
    """Whether the data path port of an address has answered on an unencrypted network. All share that port; encryption hides it in ESP."""
    paths = (path for network in networks if not network.encrypted for path in network.paths or ())
    return any(path.address == address and path.largest for path in paths)


@dataclasses.dataclass(frozen=True)
class View:
    host: str
    info: HostInfo
    overlay: OverlayInfo

    @property
    def is_manager(self) -> bool:
        return self.info.state == "manager"

    @property
    def data_path_address(self) -> str:
        return self.info.state_directory.network.data_path_address or self.info.address

    @functools.cached_property
    def networks(self) -> dict[str, OverlayNetwork]:
        """The overlay networks of this host, by ID."""
        return {network.id: network for network in self.overlay.networks}

    @functools.cached_property
    def peers(self) -> set[str]:
        """The addresses of the gossip peers on all networks."""
        return {peer for network in self.overlay.networks for peer in network.peers}

    def knows(self, other: View) -> bool:
        return other.info.address in self.peers

    def absence_of(self, other: View) -> AbsentPeer | None:
        return next((peer for peer in self.overlay.absent if peer.node_id == other.info.node_id), None)


@dataclasses.dataclass(frozen=True)
class Split:
    """A host that should be a gossip peer of another, and is not."""

    outsider: View
    reference: View

    @property
    def tests(self) -> list[AbsentPeer]:
        """The results of the two hosts' probes of each other."""
        directions = (self.reference.absence_of(self.outsider), self.outsider.absence_of(self.reference))
        return [test for test in directions if test]


class Views:
    """The overlay network views of all hosts that have reported, with managers first and then those with most peers."""

    def __init__(self, infos: HostInfos) -> None:
        views = [View(host, info, info.facts.overlay) for host, info in infos.items() if info.facts.overlay]
        self.all = sorted(views, key=lambda view: (not view.is_manager, -len(view.peers), view.host))

    @functools.cached_property
    def splits(self) -> list[Split]:
        """The pairs of hosts that should be gossip peers, and are not.

        Each host is compared with the first that shares a network with it. Only managers have the right keys for sure.
        """
        splits = []
        for index, view in enumerate(self.all):
            sharing = (other for other in self.all[:index] if not other.networks.keys().isdisjoint(view.networks))
            reference = next(sharing, None)
            if reference and not (reference.knows(view) and view.knows(reference)):
                splits.append(Split(view, reference))
        return splits

    @functools.cached_property
    def displaced(self) -> list[View]:
        """The hosts that are in other hosts' peer lists, but missing from their own.

        An engine takes a newcomer with its own address for its successor (moby libnetwork/networkdb, purgeReincarnation()).
        """
        outsiders = {split.outsider.host for split in self.splits}
        displaced = []
        for view in self.all:
            is_suspect = view.peers and not view.knows(view) and view.host not in outsiders
            if is_suspect and any(other.knows(view) and view.peers < other.peers for other in self.all):
                displaced.append(view)
        return displaced

    def pairs(self) -> t.Iterator[tuple[View, OverlayNetwork, list[View]]]:
        """Yield each host and network, with the host's gossip peers on that network.

        Hosts do not look at the same time, so one that was no peer yet says nothing about names and packets.
        """
        outsiders = {split.outsider.host for split in self.splits}.union(view.host for view in self.displaced)
        members = [view for view in self.all if view.host not in outsiders]
        for view in members:
            peers = [other for other in members if other is not view and view.knows(other)]
            for network in view.overlay.networks:
                yield view, network, [other for other in peers if network.id in other.networks]
