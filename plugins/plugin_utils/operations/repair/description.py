# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the damage, the chosen repair and its alternatives to the operator."""

import typing as t

from ....module_utils import say
from ....module_utils.results.backup_info import BackupInfo
from ...framework.planning.lines import detail
from ...framework.planning.plan import Play
from ...swarm.nodes.manager_addresses import kind_of
from ...swarm.repair.advice import Archive, move_command, newest_of, restore_command
from ...swarm.repair.choice import Diagnoses, RepairChoice


def newest_archive(play: Play, cluster_id: str) -> Archive | None:
    """Return the newest archive of a swarm in the managers' backup directories. Without a cluster ID, that of any swarm."""
    archives = []
    for host, outcome in play.outcomes("archives", BackupInfo).items():
        if not outcome.value:
            continue
        for archive in outcome.value.archives:
            if archive.good and archive.manifest:
                archives.append(Archive(host, archive.path, archive.manifest))
    return newest_of(archives, cluster_id)


def remaining_option(host: str, archive: Archive | None) -> str:
    """Return the remedy if nothing can be repaired: restore an archive, or else create a new swarm."""
    if archive:
        return say.text(
            t"Nothing was changed. Restore the backup of {archive.manifest.created}: {archive.command(host)}"
        )
    return say.text(
        t"Nothing was changed, and the managers have no archive. If you have a copy elsewhere, run: {restore_command(host, 'FILE')}. "
        t"Otherwise you must deploy the stacks again; their volumes stay. Keep a copy of the state directory, "
        t"run '{say.command('docker swarm leave --force')}' on every node, and create a new swarm: {say.playbook('bootstrap')}"
    )


def damage_lines(diagnoses: Diagnoses) -> t.Iterator[str]:
    for host, found in diagnoses.items():
        yield from (say.text(t"{host}: {damage.message}") for damage in found.damage)
        if found.start_hazard:
            yield say.warning(t"do not start or restart Docker on {host}: {found.start_hazard}")


def action_lines(choice: RepairChoice, diagnoses: Diagnoses) -> t.Iterator[str]:
    for host in (*choice.workers, *choice.members, *filter(None, [choice.alone])):
        found = diagnoses[host]
        yield from dict.fromkeys(say.text(t"{host}: will {damage.repair}") for damage in found.damage)
        if found.method == "in_place" and host != choice.alone:
            yield f"{host}: its engine will keep running"
        else:
            yield f"{host}: will restart its engine"
    for host in choice.rejoin:
        yield f"{host}: will leave, and get the complete state from the other managers. No change is lost"
    for host in choice.returning:
        yield f"{host}: will join again with fresh state"
    if not choice.alone:
        yield detail("No raft log will be edited")
    if not choice.alone and not choice.through:
        yield say.warning(
            "when the quorum returns, Swarm may start an unpinned service on another node, with an empty volume. "
            "The run will hold such tasks on their nodes where it can, and name those that have moved"
        )


def address_warnings(play: Play, choice: RepairChoice, diagnoses: Diagnoses) -> list[str]:
    """Warn about managers whose host has lost their raft address.

    A repaired manager keeps its raft address, even if its host has another one by now.
    """
    warnings = []
    for host in filter(None, [*choice.members, choice.alone]):
        info = play.infos[host]
        found = diagnoses[host]
        address = next((manager.address for manager in found.managers if manager.id == found.node_id), "")
        if info.facts.addresses is not None and kind_of(info, address, play.address_of(host)) == "none":
            warnings.append(
                say.warning(
                    t"{host} keeps the raft address {address}, which the host does not have, so other nodes cannot "
                    t"reach it there. Give the host that address back. If it is gone for good, move the manager after "
                    t"the repair: {move_command(host)}"
                )
            )
    return warnings


def loss_lines(choice: RepairChoice, diagnoses: Diagnoses, archive: Archive | None) -> t.Iterator[str]:
    """Say which changes are lost by continuing from one manager's raft store, and how far the other stores and the backup reach."""
    found = diagnoses[choice.alone]
    if choice.force:
        for host, other in diagnoses.items():
            if other.role == "manager":
                usable = other.log_end and not other.refusal
                extent = f"up to entry {other.log_end.index}" if usable and other.log_end else "not at all"
                yield f"{host}: its raft store is usable {extent}{', the most of all' if host == choice.alone else ''}"
    yield from found.loss.summary if found.loss else [] if choice.force else ["No change is lost"]
    if archive and found.log_end and archive.manifest.raft.commit_index > found.log_end.index:
        yield say.warning(
            t"the backup of {archive.manifest.created} has more: it reaches entry "
            t"{archive.manifest.raft.commit_index}. To use it instead, run: {archive.command(choice.alone)}"
        )
