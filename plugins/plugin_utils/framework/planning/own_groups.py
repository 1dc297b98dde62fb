# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Say how a run is confined to one of the swarms that share the inventory's groups of managers and workers."""

import typing as t

from ....module_utils import say
from ....module_utils.listing import abridged
from .plan import Play


def groups_remedy(play: Play, own: t.Collection[str], foreign: t.Collection[str]) -> str:
    """Name the groups that have the `own` hosts without the `foreign` ones, or say which groups to create."""
    variables = {}
    missing = []
    for role in ("managers", "workers"):
        variable = f"swarm_{role}_group"
        members = play.groups.get(play.options[variable], ())
        allowed = set(members).difference(foreign)
        if len(allowed) == len(members):
            continue
        needed = [host for host in members if host in own]
        fitting = [name for name, hosts in play.groups.items() if hosts and set(needed) <= set(hosts) <= allowed]
        # The largest group leaves the fewest hosts unchecked.
        variables[variable] = max(fitting, key=lambda name: len(play.groups[name]), default="")
        if needed and not fitting:
            variables[variable] = f"own_{role}"
            missing.append(f"{abridged(needed, 20)} into a new inventory group own_{role}")
    creation = f"put {' and '.join(missing)}, and " if missing else ""
    return say.text(t"{creation}add {say.options(variables)}")
