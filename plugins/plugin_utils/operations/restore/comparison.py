# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare the hosts, and a swarm that already runs, with the archive."""

import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused
from ....module_utils.results.archive_fetch import FetchedArchive
from ....module_utils.results.history import HistoryResult
from ....module_utils.results.manifest import Manifest
from ....module_utils.state.origin_record import StateOrigin
from ...framework.planning import other_swarm
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.plan import Play
from ...framework.planning.swarms import LEADERLESS
from ...stores.points.restore.lost_swarm import chosen_point
from ...stores.points.results import ChosenPoint
from ...swarm.nodes.manager_addresses import kind_of, recorded_address
from .engines import add_engines
from .model import ArchiveComparison, Restoration, RestoreRequest
from .replacements import add_replacements
from .source import exact_options

#: Fields of a service that a restore changes itself, to keep tasks on their nodes.
_PLACEMENT_FIELDS = ("constraints", "platforms", "force_update", "order")
#: The labels that mark a temporary placement, which changes the update settings too.
_OWN_LABELS = "labels.quorate.swarm."


def compare_with_hosts(play: Play, restoration: Restoration) -> ArchiveComparison:
    """Compare the archive with the hosts: what they run, which nodes they replace, and their engines."""
    infos = play.everybody()
    host = restoration.host
    archive = restoration.archive
    manifest = restoration.archive.manifest
    if archive.error == "wrong_key" or (play.required("begin", RestoreRequest).read_specs and not archive.good):
        return ArchiveComparison(failures=[archive.problem or ""])
    if manifest is None:
        return ArchiveComparison()
    cluster = manifest.cluster.id
    _refuse_own_swarm(restoration, cluster, infos)
    comparison = ArchiveComparison(cluster_id=cluster, lines=[_archive_line(play, restoration.archive_name, cluster)])
    comparison.pinned = exact_options(play)
    chosen = chosen_point(play)
    if chosen and not (chosen.is_exact or play.shared.swarm_archive_cluster_id or restoration.options.replace_state):
        comparison.lines += _check_earlier_swarms(host, chosen, infos)
    add_replacements(comparison, play, restoration, manifest)
    add_engines(comparison, infos, host, manifest, chosen)
    comparison.lost_nodes = _lost_nodes(infos, manifest, comparison.successors)
    if restoration.options.replace_state:
        comparison.lines += _repetition_warnings(restoration, manifest, infos[host])
    else:
        if fetched := play.outcome("archive_taken", FetchedArchive).value:
            comparison.failures += _ambiguous_latest(host, fetched, infos)
        _add_host_state(
            comparison,
            restoration,
            manifest,
            infos[host],
            inventory_address=play.address_of(host),
            needs_confirmation=play.needs_confirmation,
        )
    return comparison


def _archive_line(play: Play, name: str, cluster_id: str) -> str:
    """Name the archive. If the run has chosen it, an earlier line has named it or its recovery point."""
    line = t"Archive {name} of {say.swarm(cluster_id)}"
    return with_brief(line, "Archive: " + say.literal(name)) if name == play.shared.swarm_archive else detail(line)


def _refuse_own_swarm(restoration: Restoration, cluster_id: str, infos: HostInfos) -> None:
    """Raise Refused if the host has founded another swarm than the archived one, unless that may be replaced."""
    host = restoration.host
    info = infos[host]
    if other_swarm.is_alone(info) and info.cluster_id != cluster_id and not restoration.options.allow_other_cluster:
        remedy = (
            t"{other_swarm.way_out(host, info)}. Then run this again. To set its state aside instead, "
            t"add {say.options({'restore_allow_other_cluster': 'true', 'restore_replace_state': 'true'})}"
        )
        if _is_running(cluster_id, infos):
            remedy = t"{say.capitalized(say.swarm(cluster_id))} is running on other hosts. Check restore_host, and which backup you have named"
        raise Refused(t"restore {say.swarm(cluster_id)}", other_swarm.describe(host, info), remedy)


def _check_earlier_swarms(host: str, chosen: ChosenPoint, infos: HostInfos) -> list[str]:
    """Warn of the lost swarms that the user may mean, if the point is of a swarm that the host has founded since.

    Raises:
        Refused: Such a swarm had a node with the host's name.
    """
    info = infos[host]
    if not _runs_unrestored(info, chosen.point.cluster_id):
        return []
    lines = []
    former = []
    for swarm in sorted(chosen.earlier_swarms, key=lambda earlier: earlier.newest.id, reverse=True):
        cluster_id = swarm.newest.cluster_id
        if _is_running(cluster_id, infos):
            continue
        choice = say.text(t"{say.options({'swarm_archive_cluster_id': cluster_id})} (newest point {swarm.newest})")
        lines.append(say.warning(t"The repository also has an earlier swarm. If you mean that one, add {choice}"))
        if any(node.host == host or node.hostname == info.hostname for node in swarm.nodes):
            former.append(choice)
    if former:
        raise Refused(
            "choose the swarm to restore",
            t"{other_swarm.describe(host, info)}, and the repository also has an earlier swarm with a host of that name",
            t"To keep the running swarm, add {say.options({'swarm_archive_cluster_id': info.cluster_id})} (newest point "
            t"{chosen.points[0]}). To restore the earlier swarm, {host} must leave its own. "
            t"{other_swarm.way_out(host, info)}. Then run this again with {say.join(' or ', former)}",
        )
    return lines


def _ambiguous_latest(host: str, fetched: FetchedArchive, infos: HostInfos) -> list[str]:
    """Return a failure if the latest archive is of a swarm that the host has founded, and a lost one may be meant.

    The name of an archive does not show whether the host was in that swarm, so the host is not told to leave its own.
    """
    choices = [
        say.text(t"{say.options({'swarm_archive_cluster_id': cluster_id})} (newest archive {name})")
        for cluster_id, name in fetched.earlier_swarms.items()
        if not _is_running(cluster_id, infos)
    ]
    if not choices or not _runs_unrestored(infos[host], fetched.cluster_id):
        return []
    return [
        say.text(
            t"{other_swarm.describe(host, infos[host])}, and there are also archives of an earlier swarm. "
            t"To keep the running swarm, add {say.options({'swarm_archive_cluster_id': fetched.cluster_id})} (newest archive "
            t"{fetched.name}). To restore the earlier swarm, add {say.join(' or ', choices)}."
        )
    ]


def _runs_unrestored(info: HostInfo, cluster_id: str) -> bool:
    """Whether a host is a running manager of this swarm, with a state that does not come from a restore."""
    return info.state == "manager" and info.cluster_id == cluster_id and not info.state_directory.origin


def _is_running(cluster_id: str, infos: HostInfos) -> bool:
    return any(info.state == "manager" and info.cluster_id == cluster_id for info in infos.values())


def _add_host_state(
    comparison: ArchiveComparison,
    restoration: Restoration,
    manifest: Manifest,
    info: HostInfo,
    *,
    inventory_address: str,
    needs_confirmation: bool,
) -> None:
    """Decide what is left to do if the host already is the archived manager."""
    host = restoration.host
    options = restoration.options
    cluster = manifest.cluster.id
    is_same = info.cluster_id == cluster and (options.move_address or info.node_id == manifest.node.id)
    origin = info.state_directory.origin
    comparison.is_restored = is_same and origin == _requested_origin(restoration, manifest)
    if info.state == "manager" and is_same:
        comparison.lines.append(_kept_state_line(host, origin if comparison.is_restored else None))
        comparison.verify = False
        comparison.tidy = True
        comparison.failures += _address_failures(host, info, inventory_address)
    comparison.unlock = info.state == "locked" and is_same
    is_running = info.cluster_id == cluster and info.state in ("manager", *LEADERLESS)
    comparison.preview = is_running and needs_confirmation
    comparison.check_point = comparison.preview and info.state == "manager" and bool(options.at)
    if comparison.unlock and needs_confirmation:  # the checks that follow depend on its state once it is unlocked
        comparison.lines.append(f"Will unlock {host}, if a key matches")
        comparison.intent = say.text(
            t"{host} is a locked manager of this swarm, and will be unlocked. Its state will be kept, "
            t"unless it has no quorum and equals the archive. Then the run will bring the other nodes back, "
            t"and may rotate the unlock key. For the full plan, first run: {say.playbook('unlock')}"
        )


def _requested_origin(restoration: Restoration, manifest: Manifest) -> StateOrigin:
    return StateOrigin(manifest.node.id, manifest.created, manifest.raft.last_index, str(restoration.options.at or ""))


def _repetition_warnings(restoration: Restoration, manifest: Manifest, info: HostInfo) -> t.Iterator[str]:
    """Warn if restore_replace_state would replace the result of this very restore."""
    origin = info.state_directory.origin
    if origin and origin == _requested_origin(restoration, manifest):
        yield say.warning(
            f"{restoration.host} was already restored from this archive at {origin.restored}, and restore_replace_state "
            "DISCARDS all changes since. To only complete that restore, stop no manager, and run without this option"
        )


def _kept_state_line(host: str, origin: StateOrigin | None) -> str:
    """Say why the host keeps its state. `origin` is given if that was restored from the requested archive."""
    if origin:
        return say.text(
            t"The swarm state on {host} was already restored from this archive at {origin.restored}. "
            t"Changes since then will be kept, unless you add {say.options({'restore_replace_state': 'true'})}"
        )
    return say.text(
        t"{host} already runs this swarm, so the archive will NOT be applied. "
        t"To replace the current state with it, add {say.options({'restore_replace_state': 'true'})}"
    )


def _address_failures(host: str, info: HostInfo, inventory_address: str) -> list[str]:
    """Report a manager that runs with another host's address, because no manager may join it."""
    address = recorded_address(info)
    if info.facts.addresses is None or kind_of(info, address, inventory_address) != "none":
        return []
    return [
        say.text(
            t"{host} runs this swarm with the raft address {address}, which does not lead to it. "
            t"To keep its state, first run: {say.playbook('move_manager', {'move_manager_hosts': host})}. "
            t"To replace its state, add {say.options({'restore_replace_state': 'true'})}"
        )
    ]


def _lost_nodes(infos: HostInfos, manifest: Manifest, successors: t.Mapping[str, list[str]]) -> list[str]:
    """Return the archived nodes whose ID no host has, and whose successor or host of the same name is in no swarm."""
    fresh = {host: info for host, info in infos.items() if info.state == "inactive"}
    names = {info.hostname for info in fresh.values()}
    replaced = {node_id for host in fresh for node_id in successors.get(host, ())}
    replaced.update(node.id for node in manifest.inventory.nodes if node.hostname in names)
    return sorted(replaced.difference(info.node_id for info in infos.values()))


def differences(history: HistoryResult) -> list[str]:
    """Name the objects that have changed since a point in time, apart from what a restore changes itself."""
    return [
        f"{event.kind[:-1]} {event.name}"
        for event in history.events
        if event.action != "update" or not _is_placement(event.changes or ())
    ]


def _is_placement(fields: t.Collection[str]) -> bool:
    """Whether a restore may have changed these fields of a service itself."""
    is_temporary = any(field.startswith(_OWN_LABELS) for field in fields)
    own = (*_PLACEMENT_FIELDS, _OWN_LABELS, "update.") if is_temporary else _PLACEMENT_FIELDS
    return all(field.startswith(own) for field in fields)
