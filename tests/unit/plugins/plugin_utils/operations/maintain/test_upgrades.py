# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import NO_ANSWER
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.maintain.options import MaintainOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.maintain.upgrades import Upgrade, upgrade_of
from ansible_collections.quorate.swarm.tests.unit.hosts import node
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialHostInfo


def release(version: str, revision: int = 1) -> dict[str, Any]:
    return {"version": version, "packages": [f"docker.io={version}+dfsg1-{revision}"]}


def upgrade(running: str = "28.1.0", *, reboot_required: bool = False, **changes: Any) -> Upgrade:
    """The upgrade of a host that has 28.1.0 and could have 28.5.2 or 29.1.0."""
    options: dict[str, Any] = {
        name: changes.pop(name) for name in ("engine_version", "packages", "reboot") if name in changes
    }
    facts: dict[str, Any] = {
        "manager": "apt",
        "names": ["docker.io"],
        "installed": release("28.1.0"),
        "available": [release("28.5.2"), release("29.1.0"), release("28.1.0")],
        "held": [],
        "upgrades": ["docker.io", "libc6"],
        **changes,
    }
    task_results = PartialHostInfo({"state": "manager", "packages": facts, "reboot_required": reboot_required})
    return upgrade_of(decode(Node, {**node("m1"), "engine_version": running}), task_results, MaintainOptions(**options))


@pytest.mark.parametrize(
    ("options", "engine", "packages", "words"),
    [
        ({"engine_version": "newest"}, "28.5.2", release("28.5.2")["packages"], "Docker Engine 28.1.0 -> 28.5.2"),
        ({"engine_version": "29"}, "29.1.0", release("29.1.0")["packages"], "Docker Engine 28.1.0 -> 29.1.0"),
        ({"engine_version": "28"}, "", [], ""),
        ({"engine_version": "28", "reboot_required": True}, "", [], "reboot"),
        ({"engine_version": "28", "reboot_required": True, "reboot": "never"}, "", [], ""),
        # the package was upgraded, and the old engine runs on
        ({"engine_version": "28.1", "running": "26.1.5"}, "28.1.0", [], "Docker Engine 26.1.5 -> 28.1.0"),
        # the distribution has mended something
        (
            {"engine_version": "newest", "available": [release("28.1.0", 2)]},
            "28.1.0",
            release("28.1.0", 2)["packages"],
            "Docker Engine 28.1.0 -> 28.1.0",
        ),
        ({"packages": "all"}, "28.5.2", ["*"], "Docker Engine 28.1.0 -> 28.5.2, 2 packages"),
        ({"packages": "all", "upgrades": []}, "", [], ""),
        (
            {"packages": "all", "upgrades": ["libc6"], "held": ["docker.io"]},
            "",
            ["*"],
            "1 package, on hold: docker.io",
        ),
        ({"packages": "all", "names": [], "installed": None, "available": []}, "", ["*"], "2 packages"),
    ],
)
def test_what_is_done(options: dict[str, Any], engine: str, packages: list[str], words: str) -> None:
    found = upgrade(**options)
    assert (found.engine, found.packages, found.summary, found.problem) == (engine, packages, words, "")


def test_the_packages_of_the_engine_alone() -> None:
    assert upgrade(packages="all").engine_packages == ["docker.io=28.5.2+dfsg1-1"]
    assert not upgrade(packages="all", upgrades=["libc6"]).engine_packages


@pytest.mark.parametrize(
    ("options", "words"),
    [
        ({"engine_version": "27"}, "has no engine 27, only 28.5.2, 29.1.0, 28.1.0"),
        ({"engine_version": "26", "available": [release("26.1.5")]}, "28.1.0 is newer than 26.1.5"),
        (
            {"engine_version": "newest", "held": ["docker.io", "libc6"]},
            "docker.io is on hold there. Release the hold with apt-mark",
        ),
        ({"engine_version": "newest", "installed": None}, "belongs to no package"),
    ],
)
def test_what_cannot_be_done(options: dict[str, Any], words: str) -> None:
    found = upgrade(**options)
    assert words in found.problem
    assert found == Upgrade(problem=found.problem)


def test_a_host_that_says_nothing_of_its_packages() -> None:
    some = decode(Node, node("m1"))
    assert upgrade_of(some, None, MaintainOptions()) == Upgrade()
    silent = upgrade_of(some, HostInfo(NO_ANSWER), MaintainOptions())
    assert silent.problem == "its packages could not be read (the host did not answer). Fix the cause and run again"
