# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_bring_back."""

from __future__ import annotations

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.bring_back import BringBackResult, ObjectOutcome
from simulated.backup import read_archive
from simulated.call import Call, Failed
from simulated.data import note_start
from simulated.facts import FAR


def swarm_bring_back(call: Call) -> Json:
    """All that is asked for was removed once."""
    call.require_manager()
    source = call.host["cluster"]
    if call.options["archive"]:
        source = read_archive(call, call.options["archive"])["manifest"]["cluster"]["id"]
    if source != call.host["cluster"] and not (call.options["everything"] or call.options["allow_other_swarm"]):
        raise Failed(
            say.text(
                "Could not bring back: the archive is of swarm {}. {}.",
                source,
                say.capitalized(say.switch("allow_other_swarm")),
            )
        )
    there = call.world.swarm(call.name).setdefault("brought_back", [])
    wanted = ["secret/password", "service/web"] if call.options["everything"] else call.options["objects"]
    missing = [word for word in wanted if word not in there]
    if call.options["step"] != "all":
        missing = []
    if missing and not call.check:
        there += missing
        note_start(call.world, call.world.swarm(call.name))
    result = BringBackResult(changed=bool(missing), source_cluster_id=source)
    if call.options["at"]:
        result.point_index, result.point_time = 40, FAR
    for kind, name in (word.split("/") for word in missing):
        result.objects.append(
            ObjectOutcome(f"{kind}s", name, FAR, was_removed=True, asked_for=True, created=not call.check)
        )
    if call.options["everything"]:
        result.nodes, result.settings = [], []
    return encode(result)
