# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedy for files in an anonymous volume, in each operation that would replace their task."""

from __future__ import annotations

import contextlib
import copy
import re
from collections.abc import Iterator

from cases import RED
from simulated.call import Call
from simulated_swarm import Json

from remedies.changed_answers import changed_answers
from remedies.listing import remedy
from remedies.node_states import add_database, refusal, succeeds, usual_swarm
from remedies.user import User

OPERATIONS = {
    "drain_managers": {},
    "remove_node": {"remove_node_node": "m1", "remove_node_confirmed": True},
    "maintain": {"maintain_engine_version": "newest", "maintain_confirmed": True},
    "rejoin_manager": {
        "rejoin_manager_host": "m1",
        "rejoin_manager_even_if_healthy": True,
        "rejoin_manager_confirmed": True,
    },
    "restore_data": {"restore_data": "service/db", "restore_data_confirmed": True},
    "move_data": {"move_data": "service/db", "move_data_target": "w1", "move_data_confirmed": True},
}


def files_in_anonymous_volumes(host: str, *, is_cache: bool = False) -> contextlib.AbstractContextManager[None]:
    """Let a host report that each of its tasks has written to an anonymous volume at /files."""
    tasks: dict[str, Json] = {}  # only managers list them

    def add_volume(call: Call, facts: Json) -> None:
        workloads = facts.get("workloads")
        tasks.update((task["id"], task) for task in (workloads or {}).get("tasks", ()))
        if workloads and call.name == host:
            own = [task for task in tasks.values() if task["node_id"] == call.host["node"]]
            volume = {"target": "/files", "is_cache": is_cache}
            workloads["anonymous_volumes"] = [{"task_id": task["id"], **volume} for task in own]

    return changed_answers("swarm_info", add_volume)


@contextlib.contextmanager
def written_volume(
    user: User, playbook: str, *, host: str = "m1", is_cache: bool = False, labels: Json | None = None
) -> Iterator[None]:
    """Let the service db run on a host, with files in the volume of its image. Only for its own data does its named volume matter."""
    usual_swarm(user)
    disposable = {} if playbook.endswith("_data") else {"quorate.swarm.disposable": "db"}
    add_database(user, host, labels={**disposable, **(labels or {})})
    if playbook == "restore_data":
        repository = {"repository": f"local:{user.controller}/repository", "password": "secret", "initialize": True}
        user.inventory["swarm_data_repository"] = repository
        succeeds(user.run("backup_data"))

    with files_in_anonymous_volumes(host, is_cache=is_cache):
        yield


def _declare_disposable(user: User, words: str, playbook: str) -> None:
    with written_volume(user, playbook):
        before = copy.deepcopy(user.world.swarms[RED])
        attempt = refusal(user, playbook, words, **OPERATIONS[playbook])
        assert user.world.swarms[RED] == before
        entries, variable = re.search(r"add (\S+) to (\w+)", attempt.after(words)).groups()
        succeeds(user.run(playbook, **OPERATIONS[playbook], **{variable: entries}))
        assert user.world.swarms[RED] != before


for _playbook in OPERATIONS:

    @remedy("module_utils/workloads/impact.py", "If they may be lost")
    def written_anonymous_volume(user: User, words: str, playbook: str = _playbook) -> None:
        _declare_disposable(user, words, playbook)
