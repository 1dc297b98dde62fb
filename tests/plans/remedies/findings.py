# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the remedy of a finding of health as it is printed, and checks that the next run lacks the finding."""

from __future__ import annotations

import contextlib
import functools
import re
import shlex
from collections.abc import Callable, Iterator
from typing import Any
from unittest import mock

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.splitter import parse_kv
from cases import RED
from interpreter import defaults_of
from simulated.call import Call
from simulated_modules import MODULES
from simulated_swarm import Json

from remedies.listing import remedy, tested_by
from remedies.user import User

CHECKS = "plugin_utils/operations/health/checks/"
APPLICATIONS = "plugin_utils/swarm/applications/"
#: The codes of the findings whose remedy a test follows.
FOLLOWED: set[str] = set()

#: Builds a state, yields, and follows the remedy that it is sent.
Case = Callable[[User], Iterator[None]]

_MODULE_COMMAND = re.compile(r"ansible (\S+) --become -m quorate\.swarm\.(\w+) -a ('[^']*'|[\w=]+)")


def cures(code: str, file: str, words: str, *, is_in_remedy: bool = True) -> Callable[[Case], Case]:
    """Declare a case. It is sent the printed finding from the words on.

    Args:
        is_in_remedy: False if the words are a part of the source that is not printed. The case gets the whole finding.
    """

    def declare(case: Case) -> Case:
        @functools.wraps(case)
        def follow(user: User, words: str) -> None:
            user.inventory.update(health_fail_on="never", health_settle_timeout=0)
            with contextlib.closing(case(user)) as steps, mock.patch.dict(MODULES):
                next(steps)
                text = printed(user, code)
                assert text and (words in text or not is_in_remedy), user.run("health").output
                with contextlib.suppress(StopIteration):
                    steps.send(text[text.index(words) :] if is_in_remedy else text)
                assert not printed(user, code)

        FOLLOWED.add(code)
        remedy(file, words)(follow)
        return case

    return declare


def cured_in(scenario: str, code: str, file: str, *words: str) -> None:
    """Declare that a test on real hosts follows the remedy of a finding."""
    FOLLOWED.add(code)
    tested_by(f"tests/scenarios/{scenario}", file, *words)


def printed(user: User, code: str) -> str:
    """Run health, and return the first finding with this code. Empty if there is none."""
    output = user.run("health").output
    assert re.search(r"[Ss]warm .*(is healthy|has \d)", output), output
    found = re.search(rf"(?m)^( *)(ERROR|WARNING|INFO) {code}\b.*(\n\1 +\S.*)*", output)
    return " ".join(found[0].split()) if found else ""


def paste(user: User, text: str, **placeholders: str) -> None:
    """Run the first playbook command in a text, which must succeed."""
    attempt = user.paste(text, **placeholders)
    assert not attempt.failed, attempt.output


def keep_option(user: User, text: str) -> None:
    """Give all later runs the first option -e in a text."""
    user.inventory.update(user.add_options(user.run("health"), text).options)


def paste_module(user: User, text: str) -> None:
    """Run the first ad hoc command in a text that calls a module of the collection."""
    command = _MODULE_COMMAND.search(text)
    assert command, text
    hosts, module, arguments = command.groups()
    checked = ArgumentSpecValidator(defaults_of(module)).validate(parse_kv(shlex.split(arguments)[0]))
    assert not checked.error_messages
    for host in hosts.split(","):
        MODULES[module](Call(user.world, host, dict(checked.validated_parameters), check=False))


def swarm(user: User, *, key: str = "") -> Json:
    """Add three managers and a worker, and return their swarm."""
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=key)
    return user.world.swarms[RED]


def change_facts(change: Callable[[Call, Json], Any]) -> None:
    """Let a function edit each answer of swarm_info, until the case ends."""
    simulated = MODULES["swarm_info"]

    def swarm_info(call: Call) -> Json:
        facts = simulated(call)
        change(call, facts)
        return facts

    MODULES["swarm_info"] = swarm_info


def record_calls(*modules: str) -> list[tuple[str, str, Json]]:
    """Return a list that gets the module, host and options of each call of these modules, until the case ends."""
    calls = []

    def record(module: str, simulated: Callable[[Call], Json], call: Call) -> Json:
        calls.append((module, call.name, call.options))
        return simulated(call)

    MODULES.update({module: functools.partial(record, module, MODULES[module]) for module in modules})
    return calls
