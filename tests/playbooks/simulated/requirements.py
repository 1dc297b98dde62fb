# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated swarm_requirements."""

from __future__ import annotations

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.requirements import RequirementsResult, RouteResult
from simulated.call import Call


def swarm_requirements(call: Call) -> Json:
    """Install the optional programs. Simulated hosts always have the libraries."""
    present = call.host.get("programs", [])
    missing = sorted(set(call.options["programs"]) - set(present))
    if missing:
        call.host["programs"] = sorted([*present, *missing])
    problems = [f"{name} is not installed" for name in missing]
    return encode(RequirementsResult(changed=bool(missing), problems=problems, packages=missing))


def swarm_route_info(call: Call) -> Json:
    """A simulated host reaches every repository, once it has restic."""
    assert "restic" in call.host["programs"]
    return encode(RouteResult(exists=True))
