# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the clocks of the hosts and the controller."""

import dataclasses

from .....module_utils.moment import moment, moment_text
from ....swarm.health.finding import Finding, Findings, clock_remedy
from ..context import Context

#: Swarm backdates certificates by one hour, so a node that is further behind rejects a new one.
_BACKDATING = 3600


@dataclasses.dataclass(frozen=True)
class ClockOffset:
    """How far a clock is ahead of the controller's. It is a range, because Ansible's round trip takes time."""

    host: str  #: empty for the controller
    least: float
    most: float

    def ahead_of(self, other: ClockOffset) -> float:
        """Return the seconds by which this clock is certainly ahead of the other; negative if it is certainly behind."""
        return max(self.least - other.most, 0) + min(self.most - other.least, 0)


def check_skew(context: Context) -> Findings:
    limit = context.options.clock_skew
    clocks = sorted([ClockOffset("", 0, 0), *_host_clocks(context)], key=lambda clock: clock.least)
    medians = clocks[(len(clocks) - 1) // 2], clocks[len(clocks) // 2]
    reference = min(medians, key=lambda clock: abs(clock.least))
    for clock in clocks:
        skew = clock.ahead_of(reference)
        if not 0 < limit < abs(skew):
            continue
        direction = "ahead of" if skew > 0 else "behind"
        what = f"its clock is at least {abs(skew):.0f} s {direction} that of {reference.host or 'the controller'}"
        if not clock.host:
            what += ": the ages of backups and certificates in this report are wrong by that much"
            yield Finding("clock_skew", "warning", what, "controller", remedy=clock_remedy("the controller"))
        elif abs(skew) < _BACKDATING:
            yield Finding("clock_skew", "warning", what, clock.host, remedy=clock_remedy(clock.host))
        else:
            what += ": nodes will reject new certificates as not yet valid"
            yield Finding("clock_skew", "error", what, clock.host, remedy=clock_remedy(clock.host))


def _host_clocks(context: Context) -> list[ClockOffset]:
    offsets = []
    for host, info in sorted(context.swarm.infos.items()):
        clock = info.facts.clock
        if clock and clock.controller_before is not None and clock.controller_after is not None:
            least = clock.finished - clock.controller_after
            most = clock.started - clock.controller_before
            offsets.append(ClockOffset(host, least, most))
    return offsets


def check_certificates_valid(context: Context) -> Findings:
    for host, state in context.state_directories.items():
        clock = context.swarm.infos[host].facts.clock
        now = clock.finished if clock else context.play.now
        if not state.certificate_valid_from or moment(state.certificate_valid_from) <= now:
            continue
        what = (
            f"the node certificate is not valid before {state.certificate_valid_from}, "
            f"and the host's time is {moment_text(now)}"
        )
        if moment(state.certificate_valid_from) <= context.play.now:
            remedy = clock_remedy(host)
        else:
            remedy = "A manager's clock was ahead when it issued the certificate. Correct that clock, then fix engine_cannot_start"
        yield Finding("certificate_not_yet_valid", "error", what, host, remedy=remedy)
