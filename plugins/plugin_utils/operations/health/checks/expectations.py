# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's own checks from swarm_expect."""

from ....swarm.health.finding import Finding, Findings
from ....swarm.health.queries import unmet_expectations
from ..context import Context


def check_expectations(context: Context) -> Findings:
    expectations = context.play.shared.swarm_expect
    if context.swarm.host and expectations:
        for unmet in unmet_expectations(context.swarm.view.raw, expectations):
            yield Finding("not_as_expected", "error", unmet["message"], remedy="Fix this, or correct swarm_expect")
