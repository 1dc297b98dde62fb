# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put the readiness of a swarm into words, for reports and for the recovery sheet. Pure."""

import typing as t

from .....module_utils import say
from .....module_utils.listing import abridged, counted
from .....module_utils.moment import age_text, moment
from ....framework.planning.lines import detail
from ....framework.planning.plan import Plan, Play
from ..point.readiness import RETURNS_OLDER, WILL_NOT_RETURN, Readiness, RecoveryGap, ServiceReadiness


def headline(readiness: Readiness, now: float | None) -> str:
    """Summarize in one line which services would return. Without `now`, it omits the age of the data."""
    if readiness.problem:
        return say.text(t"It is not known which services would return: {readiness.problem}")
    if not readiness.working:
        return _without_working_services(readiness)
    parts = [f"{len(readiness.returning)} of {counted(len(readiness.working), 'service')} would return"]
    if older := sum(service.outcome == RETURNS_OLDER for service in readiness.working):
        parts[0] += f", {older} with older data"
    if readiness.oldest_data and now is not None:
        parts.append(f"oldest data {age_text(now - moment(readiness.oldest_data))}")
    if accepted := sum(gap.is_accepted for service in readiness.working for gap in service.gaps):
        parts.append(counted(accepted, "accepted finding"))
    if idle := len(readiness.services) - len(readiness.working):
        parts.append(f"{idle} not running, and not counted")
    if readiness.dependencies:
        parts.append(f"depends on {abridged(readiness.dependencies, 3)}")
    return "; ".join(parts)


def forecast(readiness: Readiness, now: float) -> str:
    """Return one sentence on which services would return if all hosts were lost."""
    line = headline(readiness, now)
    return line if readiness.problem else "If all hosts were lost, " + line


def _without_working_services(readiness: Readiness) -> str:
    if not readiness.services:
        return "the swarm would return; it has no services"
    restorable = sum(service.outcome != WILL_NOT_RETURN for service in readiness.services)
    names = abridged([service.name for service in readiness.services])
    return f"{restorable} of {counted(len(readiness.services), 'service')} could be restored, but none was running at the backup ({names})"


def gap_text(service: ServiceReadiness, gap: RecoveryGap) -> str:
    return say.text(t"{service.name} {service.effect_of(gap)}: {gap.problem}")


def gap_remedy(service: ServiceReadiness, gap: RecoveryGap) -> str:
    """Return the advice for a recovery gap: how to close it, and how to accept it."""
    entry = service.entry_accepting(gap)
    return say.text(
        t"{gap.remedy.rstrip('.')}. To accept this gap, add {entry} to swarm_accepted_findings in the inventory"
    )


def service_lines(readiness: Readiness, now: float) -> t.Iterator[str]:
    """Yield a line on the recovery forecast of each service, for -v."""
    for service in readiness.services:
        parts = [service.outcome if service.was_working else f"was not running, and {service.outcome}"]
        if service.data_time:
            parts.append(f"data {age_text(now - moment(service.data_time))} old")
        if service.tested:
            parts.append(service.tested)
        parts += [f"depends on {name}" for name in service.dependencies]
        parts += [gap.problem for gap in service.gaps if gap not in service.alarms]
        yield detail(t"service {service.name} {say.join('; ', parts)}")


def report_readiness(play: Play, readiness: Readiness, report: Plan, *, is_required: bool) -> None:
    """Append the recovery forecast to a report. If readiness is required, a gap or an unknown answer is a failure."""
    line = headline(readiness, play.now)
    report.lines += [*service_lines(readiness, play.now), detail(line)]
    report.verdict.append(say.prefixed("  ", forecast(readiness, play.now)))
    gaps = [(service, gap) for service in readiness.services for gap in service.alarms]
    rows = [say.text(t"{gap_text(service, gap)}. {gap_remedy(service, gap)}.") for service, gap in gaps]
    if is_required:
        report.failures += [say.swarm_label(readiness.cluster_id) + line] if readiness.problem else rows
    else:
        report.lines += map(say.warning, rows)
