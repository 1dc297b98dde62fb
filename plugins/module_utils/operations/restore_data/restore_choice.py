# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide what a restore does with one snapshot, given what its destinations have. Pure.

docs/reference/rules.md has the rules, and roles/backup_data/README.md those for optional copies.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ...results.data_restore import KeptBecause

#: `restore`: download the snapshot, and swap it in. `overwrite`: restore it in place. `add`: add only the missing files.
#: `postpone`: a later call restores it. `keep`: the content counts as the data. `leave`: it stays without a judgement.
#: `ask`: the user must choose. `fail`: the snapshot can neither be restored nor be done without.
Action = t.Literal["restore", "overwrite", "add", "postpone", "keep", "leave", "ask", "fail"]


@dataclasses.dataclass(frozen=True)
class SnapshotOptions:
    """What the options of swarm_data_restore say about one snapshot."""

    choice: str = "unchecked"  #: unchecked, fail, keep or set_aside, as its suboption other_content applies here
    is_optional: bool = False
    is_postponed: bool = False
    in_place: bool = False


@dataclasses.dataclass(frozen=True)
class FoundContent:
    """What a host has at the destinations of one snapshot."""

    is_occupied: bool = False  #: by content or a container, unless the destination is to be set aside in any case
    proof: KeptBecause = ""  #: that this content continues the snapshot
    has_other_mounts: bool = False  #: whether a file system inside is occupied, and is not the original
    containers: t.Sequence[str] = ()  #: the names of those that use what is occupied
    has_only_tasks: bool = True  #: whether all of them belong to services
    stands_alone: bool = True  #: whether it shares no path with another snapshot
    controls_logins: bool = False
    is_overwritable: bool = False  #: whether it has data that a restore in place can overwrite, or has begun to
    different: t.Sequence[str] = ()  #: the paths of an optional copy that have other content
    missing: t.Sequence[str] = ()  #: those that do not exist

    @property
    def can_wait(self) -> bool:
        """Whether the snapshot can be postponed until the services of the containers are stopped."""
        return self.stands_alone and self.has_only_tasks


@dataclasses.dataclass(frozen=True)
class DataDecision:
    action: Action
    kept_because: KeptBecause = ""
    sets_aside: bool = False  #: whether content without proof gives way, because the user has chosen the backup
    differs: bool = False  #: whether an optional path keeps other files without the user's consent


def decide(found: FoundContent, options: SnapshotOptions) -> DataDecision:
    """Choose whether a snapshot is restored, postponed or left out. Only a proof or the user's choice settles what happens to content."""
    if found.is_occupied and options.choice == "unchecked":
        return DataDecision("leave")
    if options.is_optional:
        return _decide_optional(found, options.choice)
    if found.is_occupied:
        if found.controls_logins:  # the accounts of another host could lock Ansible out
            return DataDecision("keep", "" if found.proof == "chosen" else found.proof)
        has_changed_mind = (found.proof, options.choice) == ("chosen", "set_aside")
        if (found.proof and not has_changed_mind) or options.choice == "keep":
            return DataDecision("keep", found.proof or "chosen")
    is_in_the_way = (found.is_occupied or found.has_other_mounts) and options.choice in ("fail", "set_aside")
    if is_in_the_way and options.choice == "fail":
        return DataDecision("ask")
    if is_in_the_way and found.containers and not found.can_wait:
        return DataDecision("fail")
    if options.is_postponed and found.stands_alone:
        return DataDecision("postpone", sets_aside=is_in_the_way)
    if options.in_place and found.is_overwritable:
        return DataDecision("overwrite")
    return DataDecision("restore", sets_aside=is_in_the_way)


def _decide_optional(found: FoundContent, choice: str) -> DataDecision:
    """Choose the action for an optional snapshot: replace differing files if the user chose the backup, else add missing ones."""
    if not found.is_occupied:
        return DataDecision("restore")
    if found.proof:  # what was deleted from the original directory stays deleted
        return DataDecision("keep", found.proof)
    differs = bool(found.different) and choice != "keep" and not found.controls_logins
    if differs and choice == "set_aside" and found.stands_alone and not found.containers:
        return DataDecision("restore", sets_aside=True)
    if found.missing:
        return DataDecision("add", differs=differs)
    return DataDecision("leave", differs=differs) if found.different else DataDecision("keep", "identical")
