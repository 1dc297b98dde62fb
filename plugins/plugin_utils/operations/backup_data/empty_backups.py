# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warn of services that seem to keep their data outside the backup. These are guesses, and fail nothing. Pure."""

import collections
import typing as t

from ....module_utils.listing import abridged
from ...framework.planning.accepted_findings import AcceptedFindings
from ...stores.points.point.manifest import Point
from ...stores.points.restore.image_outlook import image_outlook
from ...stores.points.sources.selection import DataSelection
from .registry_storage import has_lasting_storage

#: The ID of these warnings in swarm_accepted_findings.
EMPTY_BACKUP = "empty_backup"


def empty_backup_notes(selection: DataSelection, point: Point) -> t.Iterator[str]:
    """Yield a warning for each service whose backup seems empty, unless the user has accepted it."""
    accepted = AcceptedFindings(point.declarations.accepted_findings)
    notes = {**_services_without_files(selection, point), **_providers_without_storage(selection, point)}
    for name, note in sorted(notes.items()):
        if not accepted.covers(EMPTY_BACKUP, name) and not selection.swarm.services[name].facts.is_registry_cache:
            yield f"{note}. If that is as intended, add {EMPTY_BACKUP}:{name} to swarm_accepted_findings"


def _services_without_files(selection: DataSelection, point: Point) -> dict[str, str]:
    """Return a warning for each running service whose copies have no files and that has no other data, by name."""
    empty = {(copy.node_id, copy.data) for copy in point.copies if copy.files == 0 and not copy.excludes}
    empty_mounts = collections.defaultdict(set)
    may_have_files = set()
    for item in selection.swarm.items:
        for use in item.writers:
            if use.slots and item.key in empty:
                empty_mounts[use.service].add(f"{item.data} at {use.target}")
            elif use.slots and (item.is_network or not item.is_expendable):
                may_have_files.add(use.service)
    notes = {}
    for name, mounts in empty_mounts.items():
        facts = selection.swarm.services[name].facts
        is_server = any(replica.task for replica in facts.replicas) and not facts.runs_to_completion
        if is_server and name not in may_have_files:
            notes[name] = (
                f"{name} is running, but the backup of its {abridged(sorted(mounts))} has no files. "
                "Check that it does not write its data to another path of its container"
            )
    return notes


def _providers_without_storage(selection: DataSelection, point: Point) -> dict[str, str]:
    """Return a warning for each registry service that has no volume to back up. It may be a proxy, or use object storage."""
    clients = collections.defaultdict(list)
    for name in point.image_origins:
        if provider := image_outlook(point, name).provider:
            clients[provider].append(name)
    notes = {}
    for provider, names in clients.items():
        if not has_lasting_storage(selection, selection.swarm.services[provider]):
            notes[provider] = (
                f"{provider} provides the image of {abridged(names)}, but has no volume to back up. "
                "Check that it keeps its images outside its container"
            )
    return notes
