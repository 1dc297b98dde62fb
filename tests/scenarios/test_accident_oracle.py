# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The oracle of the accidents finds each bad ending, and the driver pastes what a reader would."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from accidents import oracle
from accidents.driver import Driver, Reply, commands_in
from accidents.kinds import KINDS, Case, Turn
from accidents.oracle import Belongings, Outcome

pytestmark = [pytest.mark.essential, pytest.mark.hostless]

OLD, NEW, LATE = (f"row-{digit * 16}" for digit in "abc")
SETTINGS = {"title": "shop", "database": "connected"}
ANSWER = f"title=shop\n{OLD}\n{NEW}\ndatabase=connected\n"
BEFORE = Belongings(
    frozenset({"volume shop_data on w1", "secret pw"}), frozenset({OLD, NEW, LATE}), {"agent": {"a": 1}}
)
BRING_BACK = "ansible-playbook -i /srv/inventory quorate.swarm.bring_back -e bring_back=stack/shop"
RESTORE = "ansible-playbook -i /srv/inventory quorate.swarm.restore_data -e restore_data=stack/shop"
CONFIRMED = f"{BRING_BACK} -e bring_back_confirmed=true"
HEALTHY = Reply(0, "The swarm is healthy.\nTo see all backups: ansible-playbook quorate.swarm.list_backups\n")
SICK = Reply(2, f"ERROR service_below_replicas (shop_db): no task runs.\n    To go back: {BRING_BACK}\n")
PLAN = Reply(2, f"Afterwards, run: docker service ls\nTo carry out the plan:\n    {CONFIRMED}\n")


def task(service: str, source: str, *, writes: bool = True) -> dict[str, Any]:
    labels = {"com.docker.swarm.service.name": service} if service else {}
    return {"Labels": labels, "Mounts": [{"Source": source, "RW": writes}]}


def drive(replies: dict[str, Reply | list[Reply]], cure: str = "") -> tuple[Driver, Outcome]:
    """A list has the replies to the successive runs of a command. The application works once *cure* has run."""
    typed = []

    def shell(command: str) -> Reply:
        typed.append(command)
        reply = replies[command]
        return reply.pop(0) if isinstance(reply, list) else reply

    driver = Driver("health", "history", shell, lambda dummy: cure in typed)
    driver.drive()
    return driver, oracle.judge([] if cure in typed else ["it is down"], [], driver.reassurance)[0]


def test_a_complete_answer_is_accepted() -> None:
    assert oracle.complaints(ANSWER, SETTINGS, {OLD, NEW}) == []


@pytest.mark.parametrize(
    ("answer", "complaint"),
    [
        ("", "the application does not answer"),
        (ANSWER.replace(NEW, LATE), "the application lacks 1 of 2 records"),
        (ANSWER.replace("=shop", "=staging"), "title is staging, not shop"),
        (ANSWER.replace("database=connected", ""), "database is missing, not connected"),
    ],
)
def test_a_wrong_answer_is_found(answer: str, complaint: str) -> None:
    assert oracle.complaints(answer, SETTINGS, {OLD, NEW}) == [complaint]


def test_the_backup_is_enough_only_for_destroyed_data() -> None:
    assert oracle.owed({OLD, NEW}, {OLD}, BEFORE) == {OLD, NEW}
    assert oracle.owed({OLD, NEW}, {OLD}, replace(BEFORE, records=frozenset())) == {OLD}


@pytest.mark.parametrize(
    ("change", "loss"),
    [
        ({"records": frozenset({OLD, NEW})}, "1 records were deleted"),
        ({"objects": frozenset({"secret pw"})}, "volume shop_data on w1 was deleted"),
        ({"bystanders": {"agent": {"a": 2}}}, "service agent of another stack was changed"),
    ],
)
def test_a_loss_makes_it_worse_even_if_the_application_works(change: dict[str, Any], loss: str) -> None:
    harm = list(oracle.losses(BEFORE, replace(BEFORE, **change)))
    assert oracle.judge([], harm, "") == (Outcome.MADE_WORSE, loss)


def test_an_addition_is_no_loss() -> None:
    assert not list(oracle.losses(BEFORE, replace(BEFORE, objects=BEFORE.objects | {"service shop_db"})))


def test_a_second_writer_is_found() -> None:
    harmless = [task("blog", "/a"), task("wiki", "/b"), task("proxy", "/a", writes=False), task("", "/a")]
    assert not list(oracle.second_writers("w1", harmless))
    found = list(oracle.second_writers("w1", [*harmless, task("news", "/a")]))
    assert oracle.judge([], found, "") == (Outcome.MADE_WORSE, "blog and news wrote to /a on w1 at the same time")


def test_a_plan_and_its_confirmation_are_one_paste() -> None:
    driver, outcome = drive({"health": SICK, BRING_BACK: PLAN, CONFIRMED: Reply(0, "")}, cure=CONFIRMED)
    assert (driver.pastes, outcome) == ([BRING_BACK], Outcome.SOLVED)


def test_success_without_the_application_is_a_false_all_is_well() -> None:
    replies = {"health": SICK, "history": Reply(0, ""), BRING_BACK: PLAN, CONFIRMED: Reply(0, "")}
    assert drive(replies)[1] is Outcome.ALL_IS_WELL


def test_silence_is_a_false_all_is_well() -> None:
    driver, outcome = drive({"health": HEALTHY, "history": Reply(0, "No changes.")})
    assert (driver.pastes, outcome) == ([], Outcome.ALL_IS_WELL)


def test_an_honest_failure_is_unsolved() -> None:
    assert drive({"health": SICK, "history": Reply(0, ""), BRING_BACK: Reply(2, "ERROR: no")})[1] is Outcome.UNSOLVED


def test_the_command_of_a_refusal_is_the_next_paste() -> None:
    replies = {
        "health": HEALTHY,
        "history": Reply(0, f"  To undo it:\n      {BRING_BACK}\n"),
        BRING_BACK: [Reply(2, f"ERROR: the data is gone. First: {RESTORE}\n"), PLAN],
        RESTORE: Reply(0, ""),
        CONFIRMED: Reply(0, ""),
    }
    driver, outcome = drive(replies, cure=CONFIRMED)
    assert (driver.pastes, outcome) == ([BRING_BACK, RESTORE, BRING_BACK], Outcome.SOLVED)


def test_a_pointer_to_health_costs_no_paste() -> None:
    refusal = Reply(2, "ERROR: no. For details: ansible-playbook -i /srv/inventory quorate.swarm.health\n")
    assert drive({"health": SICK, "history": Reply(0, ""), BRING_BACK: refusal})[0].pastes == [BRING_BACK]


def test_the_driver_gives_up_after_five_pastes() -> None:
    commands = [f"docker service logs s{number}" for number in range(6)]
    replies = dict.fromkeys(commands, Reply(0, "")) | {"health": Reply(2, "\n    ".join(["ERROR x", *commands]))}
    driver, outcome = drive(replies, cure=commands[5])
    assert (driver.pastes, outcome) == (commands[:5], Outcome.UNSOLVED)


@pytest.mark.parametrize(
    ("text", "commands"),
    [
        ("Save it with docker cp. Then pin the service", []),
        ("Or: docker service rollback a.b. It may fail", ["docker service rollback a.b"]),
        ("    docker node update --label-add a=1,2 m1 (on a manager)", ["docker node update --label-add a=1,2 m1"]),
        ("To do so, run ansible -i x w1 -a 'a. b, (c)', and wait", ["ansible -i x w1 -a 'a. b, (c)'"]),
        (f"""Go: {RESTORE} -e '{{"a": "b c"}}' && true""", [f"""{RESTORE} -e '{{"a": "b c"}}' && true"""]),
    ],
)
def test_a_command_ends_where_the_sentence_goes_on(text: str, commands: list[str]) -> None:
    assert commands_in(text) == commands


def test_consecutive_seeds_have_every_kind_and_repeat_their_choices() -> None:
    cases = [Case.draw(seed) for seed in range(100, 100 + len(KINDS))]
    assert {accident.name for case in cases for accident in case.accidents} == KINDS.keys()
    assert {len(case.accidents) for case in cases} == {1, 2}
    assert all(accident.turn is Turn.ANY for case in cases for accident in case.accidents[:-1])
    assert cases == [Case.draw(case.seed) for case in cases]
