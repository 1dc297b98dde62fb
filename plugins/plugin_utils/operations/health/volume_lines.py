# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last backup and verification of each volume, as lines of the health report."""

from ....module_utils import say
from ....module_utils.listing import counted
from ...framework.planning.lines import condensed
from ...swarm.health.result import DataHealth, VolumeHealth


def volume_lines(data: DataHealth) -> list[str]:
    """Return each volume's line on its last backup and verification. Without -v they are only counted: findings name the problems."""
    return condensed(
        [say.text(t"  {_line(data, volume)}") for volume in data.volumes], f"Data (-v lists it): {_counts(data)}"
    )


def _line(data: DataHealth, volume: VolumeHealth) -> str:
    if volume.skipped and not volume.backup:
        return say.text(t"{volume}: no backup ({volume.skipped})")
    line = say.text(
        t"{volume}: last backup {data.backup_text(volume)}, last verification {data.verification_text(volume)}"
    )
    return say.text(t"{line}; no longer backed up ({volume.skipped})") if volume.skipped else line


def _counts(data: DataHealth) -> str:
    if data.problem:
        return f"the backups of {counted(len(data.volumes), 'volume')} are unknown"
    selected = [volume for volume in data.volumes if not volume.skipped]
    times = [volume.backup.time for volume in selected if volume.backup]
    results = [volume.verification.result for volume in selected if volume.verification]
    parts = [f"{counted(len(times), 'volume')} backed up" + (f" at {min(times)} or later" if times else "")]
    counts = {
        "verified and checked": results.count("checked"),
        "verified as readable": results.count("restored"),
        "FAILED verification": results.count("failed"),
        "never verified": 0 if data.record_problem else len(times) - len(results),
        "WITHOUT a backup": len(selected) - len(times),
        "skipped": len(data.volumes) - len(selected),
    }
    return ", ".join([*parts, *(f"{count} {state}" for state, count in counts.items() if count > 0)])
