# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the outcome of copying archives to their destinations, as roles/swarm/tasks/copy.yml has registered it."""

import os
import typing as t

from ....module_utils import say
from ....module_utils.archive.manifest import ENCRYPTED
from ....module_utils.archive.retention import describe_other_series
from ....module_utils.message import reason_of
from ....module_utils.results.archive_copy import ArchiveCopyResult
from ...framework.planning.lines import to_do
from ...framework.planning.plan import Play
from .copies import CopyDestination, copy_plan, parse_copy_entry
from .reencryption import describe_left
from .results import CopyResult


def copy_results(play: Play, host: str, archive: str) -> list[CopyResult]:
    """Return the outcome of copying a host's archive, for each destination."""
    return [_result(play, host, archive, destination) for destination in copy_plan(play)]


def other_series_of_copies(play: Play, host: str) -> dict[str, dict[str, int]]:
    """Return the archives that were kept because they belong to other retention series, by destination."""
    return {target: made.other_series for target, made in _made_copies(play, host) if made.other_series}


def removed_copies(play: Play, host: str) -> dict[str, list[str]]:
    """Return the older archives that retention has removed, by destination."""
    return {target: made.removed or [] for target, made in _made_copies(play, host)}


def reencrypted_copies(play: Play, host: str) -> dict[str, list[str]]:
    """Return the earlier archives that were moved from a former password to the current one, by destination."""
    return {target: made.reencrypted for target, made in _made_copies(play, host) if made.reencrypted}


def password_warnings(play: Play, host: str) -> list[str]:
    """Name the archives and repositories that may still need a former password."""
    instructions = []
    for target, made in _made_copies(play, host):
        instructions += describe_left(target, made.not_reencrypted or {})
        if made.password_problem:
            instructions.append(say.text(t"keep the former passwords for the {target}. {made.password_problem}"))
    return list(map(to_do, instructions))


def _made_copies(play: Play, host: str) -> t.Iterator[tuple[str, ArchiveCopyResult]]:
    """Yield each destination that has answered, with its result."""
    outcomes = play.outcome("copies_made", ArchiveCopyResult, host).items
    for destination, outcome in zip(copy_plan(play), outcomes, strict=False):
        if outcome.value:
            yield destination.target, outcome.value


def retention_notes(other_series: t.Iterable[tuple[str, t.Mapping[str, int]]]) -> list[str]:
    """Return the report lines on the archives that retention has left alone in each place."""
    lines = [f"{place}: {describe_other_series(series)}" for place, series in other_series]
    if lines:
        line = say.text(
            t"If no schedule uses those rules any more, {say.options({'swarm_prune_all_series': 'true'})} applies this run's rules to "
            t"their archives too, and deletes those that it does not keep."
        )
        lines.append(line)
    return lines


def _result(play: Play, host: str, archive: str, destination: CopyDestination) -> CopyResult:
    name = os.path.basename(archive)
    problem = None
    if cause := _failure_cause(play, host, destination):
        problem = say.text(
            t"Could not copy {name} to {destination.target}: {cause}. It is kept as {archive} on {host}; "
            t"correct the cause, and run: {say.playbook('copy_archive', {'copy_archive_host': host})}"
        )
    directory = parse_copy_entry(play.shared.swarm_copies[destination.place]).get("directory")
    if not directory:
        return CopyResult("restic", destination.target, "", problem)
    path = os.path.join(directory, name) + (
        ENCRYPTED if destination.recipients or destination.is_encrypted_by_controller else ""
    )
    return CopyResult("controller" if destination.host == "localhost" else "host", destination.target, path, problem)


def _failure_cause(play: Play, host: str, destination: CopyDestination) -> str:
    for task in ("copies_taken", "copies_made"):
        items = play.outcome(task, object, host).items
        if not items:
            return "the host did not answer"
        if cause := items[destination.place].cause:
            return reason_of(cause)
    return ""
