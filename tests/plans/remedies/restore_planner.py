# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user of restore_data on swarms that the simulation cannot build: with jobs, images, bind mounts or network storage.

A run ends with the plan. A remedy has worked if the plan no longer refuses, and does what the remedy has promised.
"""

from __future__ import annotations

from ansible.module_utils.common.validation import check_type_bool, check_type_dict

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import spec_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.restore_data import planner as restore_data
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import is_id
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import ChosenPoint
from ansible_collections.quorate.swarm.tests.unit.data_swarms import App, data_play
from remedies.user import Attempt, User

_PARSERS = {"list": parse_list, "dict": check_type_dict, "bool": check_type_bool}


def typed(options: dict[str, object], prefix: str) -> dict[str, object]:
    """Convert variables of the command line to the options of a planner."""
    return {
        name.removeprefix(prefix): _PARSERS.get(spec_of(name).get("type"), str)(value)
        for name, value in options.items()
    }


class PlanningUser(User):
    """`swarm` has further arguments of data_play().

    Attributes:
        points: The recovery point of each secondary repository, and under the empty name that of the main one.
        plan: That of the last run which was not refused.
    """

    def __init__(self, point: Point, *apps: App, **swarm: object) -> None:
        self.points = {"": point}
        self.apps = apps
        self.swarm = swarm
        self.plan = None

    def run(self, playbook: str, **options: object) -> Attempt:
        assert playbook == "restore_data"
        point = self.points[options.get("swarm_data_use_copy", "")]
        chosen = ChosenPoint(point, [], is_exact=is_id(options.get("swarm_recovery_point", "")))
        results = {"point": {"m1": encode(chosen)}, "staged": {}}
        play = data_play(*self.apps, task_results=results, **self.swarm, **typed(options, "restore_data_"))
        try:
            self.plan = restore_data.plan(play)
        except Refused as error:
            return Attempt(playbook, options, str(error), failed=True)
        return Attempt(playbook, options, "\n".join(self.plan.description), failed=False)

    def refused(self, wanted: str, **options: object) -> Attempt:
        attempt = self.run("restore_data", restore_data=wanted, **options)
        assert attempt.failed, attempt.output
        return attempt

    def follow(self, attempt: Attempt, words: str, **placeholders: str) -> dict[str, list[str]]:
        """Add the options after these words, and return the snapshots that each host would restore."""
        followed = self.add_options(attempt, attempt.after(words), **placeholders)
        assert not followed.failed, followed.output
        return {host: [step.snapshot for step in steps.snapshots] for host, steps in self.plan.steps.items()}
