# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check for services that look like finished jobs, but may be servers that are down."""

from .....module_utils.engine.services.purpose import JOB, has_invalid_label
from ....swarm.applications.observation import Observation
from ....swarm.applications.unclear_exits import PURPOSE_UNCLEAR, unclear_exits
from ....swarm.health.finding import Finding, Findings, from_problem


def check_unclear_jobs(seen: Observation) -> Findings:
    """Report ended services that may be servers, and job labels that are ignored."""
    for spec in filter(has_invalid_label, seen.specs.values()):
        what = f"its label {JOB} is neither true nor false, and is ignored"
        yield Finding(PURPOSE_UNCLEAR, "warning", what, spec["Name"], remedy="Correct or remove the label")
    yield from map(from_problem, unclear_exits(seen))
