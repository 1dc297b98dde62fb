# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What plans say about parked services: the decisions of roles/swarm/tasks/storage.yml and unpark.yml."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Plan, Play


def collect_storage(play: Play) -> Plan:
    """Put the results of swarm_storage_info into the fact C(storage), for the option host_storage."""
    answers = play.said["storage"].values()
    return Plan(facts={"storage": [answer["storage"] for answer in answers if "storage" in answer]})


def still_parked(play: Play) -> list[str]:
    """Names of the services that the run could not release."""
    return sorted({slot["service"] for slot in play.result("unparked").get("waiting", ())})


def report_lines(play: Play) -> list[str]:
    """What has become of the parked services."""
    result = play.result("unparked")
    lines = [f"WARNING: {slot['message']}" for slot in (*result.get("started_empty", ()), *result.get("waiting", ()))]
    if result.get("released"):
        lines.insert(
            0, f"{'Will release' if play.check else 'Released'} parked services: {', '.join(result['released'])}"
        )
    if still_parked(play):
        lines.append(
            f"Still parked: {', '.join(still_parked(play))}. Swarm starts no new task of a parked service with local data. "
            "Once the nodes or the data are back, run: ansible-playbook quorate.swarm.bring_nodes_back. "
            "To start without the data, add: -e swarm_allow_empty_volumes=true"
        )
    return lines
