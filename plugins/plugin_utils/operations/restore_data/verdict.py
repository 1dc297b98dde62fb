# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The sentences with which restore_data ends. Pure."""

import typing as t

from ....module_utils import say
from ....module_utils.engine.services.storage import LocalData
from ....module_utils.listing import abridged
from ....module_utils.results.data_restore import DataRestoreResult
from ...stores.points.restore.restoring import HostSteps

#: What each host has put in place.
HostResults = t.Mapping[str, DataRestoreResult]


def outcome_sentence(
    moved: HostResults, images: t.Iterable[tuple[str, str]], source: str, failing: t.Sequence[str], *, has_failed: bool
) -> str:
    """Say what was restored, and which services still fail. `images` has pairs of a host and an image that it has loaded."""
    restored = []
    for host, result in moved.items():
        for data in result.data:
            if data.action in ("restored", "replaced", "overwritten"):
                restored.append(f"{LocalData(data.kind, data.source)} on {host}")
    restored += [f"image {image} on {host}" for host, image in images]
    if restored:
        return f"Restored {abridged(restored, 3)} {source}{failure_clause(failing, has_failed=has_failed)}."
    if failing or has_failed:
        return f"Nothing was restored{failure_clause(failing, has_failed=has_failed, conjunction='and')}."
    return "Nothing was restored, because nothing was missing."


def failure_clause(failing: t.Sequence[str], *, has_failed: bool, conjunction: str = "but") -> str:
    """Return the verdict's clause that names the failing services, or says that the run has failed. Empty after a full success."""
    if failing:
        return f", {conjunction} {abridged(failing)} {'does' if len(failing) == 1 else 'do'} NOT work"
    return f", {conjunction} the run has FAILED" if has_failed else ""


def service_lines(started: t.Sequence[str], awaited: t.Container[str]) -> list[str]:
    """Name the services that were started, and were not found down."""
    lines = []
    if running := sorted(name for name in started if name in awaited):
        lines.append(f"Running again: {', '.join(running)}")
    if others := [name for name in started if name not in awaited]:
        lines.append(f"Started, but not waited for: {', '.join(others)}")
    return lines


def previous_data_lines(moved: HostResults, steps: t.Mapping[str, HostSteps]) -> t.Iterator[str]:
    """Say for each host which previous data was set aside, and how to remove that data."""
    for host, result in moved.items():
        replaced = [data for data in result.data if data.set_aside]
        for data in replaced:
            name = str(LocalData(data.kind, data.source))
            if data.action == "overwritten":
                yield f"What was written to {name} on {host} during the restore is in " + say.literal(data.set_aside)
            elif name in steps[host].partial:
                yield f"The paths of {name} that its backup excludes are ONLY in {data.set_aside} on {host}"
        names = [data.set_aside for data in replaced if data.action != "overwritten"]
        advice = f"The previous data is set aside on {host}. When you no longer need it"
        if volumes := [name for name in names if "/" not in name]:
            yield say.text(t"{advice}, run there: {say.command(t'docker volume rm {say.words(volumes)}')}")
        if paths := [name for name in names if "/" in name]:
            yield say.text(t"{advice}, delete: {say.words(paths)}")
