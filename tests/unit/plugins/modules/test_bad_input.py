# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every option of every module is given what makes no sense, and the module names it before it looks at anything."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

import pytest
import requests
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorate.swarm.plugins.module_utils import argspec
from ansible_collections.quorate.swarm.tests.unit.conftest import RunModule
from ansible_collections.quorate.swarm.tests.unit.documented import MODULES, module_of, options_of

#: Those that run on a host. Of the others a module is nothing but the documentation.
HERE = [name for name in MODULES if hasattr(module_of(name), "main")]
Case = tuple[str, str, Any]

HOSTILE = ("line\nbreak", "nul\0", "bell\a", "\x7f")
BAD = {
    "int": ("many", "1.5", -1, 1 << 40, [1, 2], {}),
    "float": ("much", -0.5, 1e12, [1, 2]),
    "bool": ("perhaps", 7, [True], {}),
    "path": ("", "relative/path", "../../etc", *HOSTILE),
    "str": HOSTILE,
    "raw": HOSTILE,
    "dict": ("no dictionary", 5, [1]),
    "list": (*([text] for text in HOSTILE), {"a": "dictionary"}),
}
#: What the first choice of the option state needs besides.
REQUIRED_BY_STATE = {"swarm_data_services": {"recovery_point": "20260131T020304Z"}, "swarm_hold": {"node": "w1"}}


def valid(name: str) -> dict[str, Any]:
    """What a module has to be given."""
    required = {option: about for option, about in options_of(name).items() if about.get("required")}
    return {**REQUIRED_BY_STATE.get(name, {}), **{option: _valid(about) for option, about in required.items()}}


def _valid(about: dict[str, Any]) -> Any:
    if about.get("suboptions"):
        return [{name: _valid(part) for name, part in about["suboptions"].items()}]
    if about["type"] in ("int", "float"):
        return 1
    if about["type"] == "dict":
        return {}
    if about.get("elements") == "int":
        return [0]
    return about["choices"][0] if about.get("choices") else "/valid"


def cases() -> Iterator[Case]:
    for name in HERE:
        for option, about in options_of(name).items():
            for value in (5, [1]) if about.get("suboptions") else BAD[about["type"]]:
                yield name, option, value
            if about.get("choices"):
                yield name, option, ["nonsense"] if about["type"] == "list" else "nonsense"
            if about.get("required"):
                yield name, option, None
            if option == "service_name":
                for text in ("", "-h", "docker; touch /tmp/x", "../docker", "a b", "$(reboot)"):
                    yield name, option, text


CASES = list(cases())


@pytest.fixture
def nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let a module that goes on with what it was given fail here."""

    def refuse(*args: Any, **kwargs: Any) -> Any:
        raise AssertionError("the module has gone on")

    monkeypatch.setattr(AnsibleModule, "run_command", refuse)
    monkeypatch.setattr(requests.Session, "send", refuse)
    monkeypatch.setattr(subprocess, "Popen", refuse)


def test_there_are_cases_for_every_module() -> None:
    assert len(CASES) > 400
    assert {name for name, dummy, dummy2 in CASES} == set(HERE)


@pytest.mark.parametrize("number", range(len(CASES)), ids=lambda number: "{}-{}-{!r}".format(*CASES[number]))
def test_what_makes_no_sense_is_named(run_module: RunModule, nothing: None, number: int) -> None:
    name, option, value = CASES[number]
    given = {**valid(name), option: value}
    if value is None:
        del given[option]
    result = run_module(module_of(name).main, **given)
    assert result["failed"] is True
    assert option in result["msg"]
    assert "changed" not in result or result["changed"] is False


def checked(arguments: dict[str, Any], params: dict[str, Any]) -> list[str]:
    """What is said of the options of a module."""
    said: list[str] = []
    module: Any = SimpleNamespace(
        argument_spec=arguments, params=params, fail_json=lambda *, msg, outlines=None: said.append(msg)
    )
    argspec.checked_arguments(module)
    return said


def test_what_is_refused_is_not_repeated() -> None:
    """It may be a key that was given with the line break of its file."""
    arguments = {"unlock_key": {"type": "str"}, "unlock_keys": {"type": "list"}}
    secret = "SWMKEY-1-secret\n"
    said = checked(arguments, {"unlock_key": secret, "unlock_keys": ["fine", secret]})
    assert [text.split()[0] for text in said] == ["unlock_key", "unlock_keys"]
    assert "secret" not in "".join(said)


def test_what_makes_sense_is_accepted() -> None:
    arguments = {
        "timeout": {"type": "int"},
        "older_than": {"type": "float"},
        "directory": {"type": "path"},
        "names": {"type": "list"},
        "service_name": {"type": "str"},
        "flag": {"type": "bool"},
        "not_given": {"type": "int"},
    }
    params = {"timeout": 0, "older_than": 2**31 - 1, "directory": "/srv/ö", "names": ["ö ☃", 5], "flag": True}
    for service in ("docker", "docker@blue", "snap.docker.dockerd", "my-docker_2:a\\x2d"):
        assert checked(arguments, {**params, "service_name": service, "not_given": None}) == []
