# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No question of health passes for a good answer when it gets none. The questions are those of recorded runs."""

from __future__ import annotations

import copy
import dataclasses
import re
from collections.abc import Callable, Iterator

import pytest
from ansible.module_utils.common.yaml import yaml_load
from cases import KEY, RED
from interpreter import COLLECTION, Run
from remedies.data_site import back_up, with_data
from remedies.user import User
from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.results.info import SwarmInfo

pytestmark = pytest.mark.slow

#: What Ansible registers in place of an answer.
SILENCES = {
    "unreachable": {"unreachable": True, "changed": False, "msg": "the connection was closed"},
    "failed": {"failed": True, "changed": False, "msg": "Module result deserialization failed"},
    "timed out": {"failed": True, "changed": False, "msg": "Task failed: Timed out after 60 second(s)."},
}
#: These repair, and test_failing_calls.py lets their calls fail.
REPAIRS = ("remedy.yml", "step.yml")
#: These fields come with the state. Without them, a manager is in state unsettled.
OF_THE_STATE = ("nodes", "managers", "quorum")

#: The name of a task, and its host.
Question = tuple[str, str]
Edit = Callable[[Question, Json], Json]


class RecordedRun(Run):
    """Runs health, and lets a function edit the answer to each question."""

    def __init__(self, user: User, edit: Edit) -> None:
        self.asked: dict[Question, tuple[str, Json]] = {}
        self._edit = edit
        super().__init__(user.world, "health", dict(user.inventory))

    def _call(self, task: Json, name: str, args: Json, variables: Json, host: str) -> Json:
        answer = super()._call(task, name, args, variables, host)
        if not is_question(task):
            return answer
        answer = self._edit((task["name"], host), answer)
        self.asked[task["name"], host] = name, copy.deepcopy(answer)
        return answer

    @property
    def problems(self) -> set[str]:
        lines = {line.strip() for text in self.output for line in text.splitlines()}
        return {line for line in lines if re.match(r"ERROR|WARNING", line)}


def is_question(task: Json) -> bool:
    return any(key.startswith("quorate.swarm.") and key != "quorate.swarm.swarm_plan" for key in task)


def unchanged(question: Question, answer: Json) -> Json:
    return answer


def sound(user: User, key: str = "") -> Edit:
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=key)
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    return unchanged


def autolocked(user: User) -> Edit:
    sound(user, KEY)
    assert not user.run("rotate_unlock_key", rotate_unlock_key_policy="never").failed
    return unchanged


def backed_up(user: User) -> Edit:
    with_data(user)
    assert not back_up(user).failed
    return unchanged


def with_sick_service(user: User) -> Edit:
    sound(user)
    user.world.swarms[RED]["running"] = {"web": {"state": "failing"}}
    return unchanged


def after_an_election(user: User) -> Edit:
    def edit(question: Question, answer: Json) -> Json:
        if question[0].startswith("Gather swarm facts") and answer.get("nodes"):
            answer["nodes"][-1]["state"] = "unknown"
        return answer

    sound(user)
    return edit


def with_suspect_states(user: User) -> Edit:
    """Only a diagnosis tells whether these state directories are damaged."""

    def edit(question: Question, answer: Json) -> Json:
        if question[1] == "m2" and "state_directory" in answer:
            answer["state_directory"]["problems"] = ["the last record of the log is cut off"]
        if question[1] == "spare" and "state_directory" in answer:
            answer["state_directory"].update(exists=True, key="open")
        return answer

    sound(user)
    user.world.add_host("spare", group="swarm_workers")
    return edit


SITUATIONS = (sound, autolocked, backed_up, with_sick_service, after_an_election, with_suspect_states)


def silences(module: str, answer: Json) -> Iterator[tuple[str, Json]]:
    """Yield each way in which a question can stay unanswered, with the result that stands for it."""
    yield from SILENCES.items()
    if module != "swarm_info" or answer["state"] not in ("manager", "worker"):
        return
    hung = {"state": "unsettled", "node": {}, "engine": {}, "state_directory": answer["state_directory"]}
    yield "engine timed out", hung
    yield "engine hangs", {**hung, "engine": {"hung_process": "containerd"}}
    for field in dataclasses.fields(SwarmInfo):
        if field.default is None and field.name not in OF_THE_STATE and answer.get(field.name) is not None:
            # test_swarm_info_silence.py shows that the module reports a failed read like this.
            yield f"{field.name} is null", {**answer, field.name: None, "unanswered": ["could not read it: no answer"]}


@pytest.mark.parametrize("situation", SITUATIONS)
def test_no_answer_gives_a_finding(tmp_path, situation):
    user = User(tmp_path)
    usual = situation(user)
    answered = RecordedRun(user, usual)
    missed = []
    for question, (module, answer) in answered.asked.items():
        # The first situation has covered the others' first questions, except for the subsets of a data backup.
        is_covered = question[0].startswith("Gather swarm facts") and situation is not sound
        for way, silence in silences(module, answer):
            if (is_covered and way != "data is null") or (way.endswith("is null") and question[1] == "m3"):
                continue

            def edit(asked: Question, given: Json, question: Question = question, silence: Json = silence) -> Json:
                # A host that answers the second query has answered.
                is_second = "again" in asked[0] and asked[1] == question[1] and question[0].startswith("Gather")
                return copy.deepcopy(silence) if asked == question or is_second else usual(asked, given)

            run = RecordedRun(user, edit)
            is_called_healthy = any("is healthy" in line for line in run.output) and not run.failures
            if is_called_healthy or not run.problems - answered.problems:
                missed.append(f"{question}: {way}")
    assert not missed, "\n".join(missed)


def test_the_situations_ask_every_question(tmp_path):
    def questions(tasks: list[Json]) -> Iterator[str]:
        for task in tasks:
            yield from questions([inner for part in ("block", "rescue", "always") for inner in task.get(part, ())])
            if is_question(task):
                yield task["name"]

    files = [path for path in COLLECTION.glob("roles/health/tasks/*.yml") if path.name not in REPAIRS]
    asked = set()
    for situation in SITUATIONS:
        (tmp_path / situation.__name__).mkdir()
        user = User(tmp_path / situation.__name__)
        asked.update(name for name, host in RecordedRun(user, situation(user)).asked)
    assert asked == {name for path in files for name in questions(yaml_load(path.read_text()))}
