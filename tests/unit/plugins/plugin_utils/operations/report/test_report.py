# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import calendar
import dataclasses
import re
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.report import planner as module
from ansible_collections.quorate.swarm.plugins.plugin_utils.swarm.health.result import NodeHealth
from ansible_collections.quorate.swarm.tests.unit.hosts import defaults, fleet, play
from ansible_collections.quorate.swarm.tests.unit.partial_results import decode_partial

NOW = float(calendar.timegm((2026, 11, 25, 12, 0, 0)))
CLUSTER = "2jt0p6gm4xvnq8b1w5yk3zr7c"
#: What no page may take for a part of itself.
HOSTILE = "<script>alert('\"&|`')</script>\n| x |"


#: What has happened, the oldest first.
EVENTS: list[dict[str, Any]] = [
    {
        "time": "2026-11-24T10:00:00Z",
        "action": "update",
        "kind": "services",
        "name": "web",
        "changes": {"replicas": [2, 3]},
    },
    {
        "time": "2026-11-24T11:00:00Z",
        "until": "",
        "action": "remove",
        "kind": "secrets",
        "name": HOSTILE,
        "changes": {},
    },
]


def member(name: str, **changes: Any) -> dict[str, Any]:
    facts = {
        "node_id": f"id-{name}",
        "host": name,
        "hostname": name,
        "state": "manager",
        "is_manager": True,
        "reachable": True,
        "leader": False,
        "availability": "active",
        "zone": None,
        "certificate_expires": "2027-01-24T12:00:00Z",
    }
    return {**facts, **changes}


def archive(created: str, **changes: Any) -> dict[str, Any]:
    manifest = {"created": created, "cluster": {"id": CLUSTER}, "node": {"hostname": "m2"}}
    facts = {"path": f"/a/{created}.tar.gz", "size": 1000, "good": True, "problem": None, "manifest": manifest}
    return {**facts, **changes}


def page(*members: dict[str, Any], others: list[Any] | None = None, name: str = "", **changes: Any) -> dict[str, Any]:
    """The page of a swarm that the role health has found to be like this."""
    swarm = {
        "cluster_id": CLUSTER,
        "host": "m1",
        "worst": None,
        "findings": [],
        "quorum": {"managers": 3, "reachable": 3, "majority": 2, "can_lose": 1},
        "members": list(members),
        "autolock": True,
        "root_ca_expires": "2046-11-20T00:00:00Z",
        "nodes": [],
        "services": [],
        "archives": [],
        "reaches_back_to": None,
        "unlock_keys": [],
        **changes,
    }
    result = {"worst": swarm["worst"], "swarms": [swarm], "others": others or []}
    options = {**defaults("report"), "directory": "/srv", "names": {CLUSTER: name}}
    given = play(
        fleet(), task_results={"health_result": {"m1": result}, "history": {"m1": {"events": EVENTS}}}, **options
    )
    answer = module.plan(dataclasses.replace(given, now=NOW))
    found: dict[str, Any] = encode(answer.pages[0].page)
    return found


def rows(found: dict[str, Any], title: str) -> list[list[str]]:
    """The table of the first swarm with this title."""
    parts = [part for part in found["cards"][0]["sections"] if part["title"] == title]
    tables = [table for part in parts for table in part["tables"]]
    return [[cell["text"] for cell in row] for table in tables for row in table["rows"]]


# -- the pictures ----------------------------------------------------------------------------------------------------


def zones_of(members):
    return encode(module.managers_by_zone(decode_partial(list[NodeHealth], members)))


def test_a_box_for_each_zone() -> None:
    zones = zones_of([member("m3", zone="b"), member("m2", zone="a"), member("m1", zone="a")])
    assert {zone["name"]: [found["name"] for found in zone["managers"]] for zone in zones} == {
        "a": ["m1", "m2"],
        "b": ["m3"],
    }
    (zone,) = zones_of([member("m1"), member("w1", is_manager=False)])
    assert (zone["name"], len(zone["managers"])) == ("managers", 1)


@pytest.mark.parametrize(
    ("changes", "state", "words"),
    [
        ({"leader": True}, "leader", "★ leader"),
        ({}, "reachable", "✓ reachable"),
        ({"availability": "drain"}, "reachable", "✓ reachable, drained"),
        ({"reachable": False, "state": None}, "lost", "✕ unreachable"),
        ({"reachable": False, "state": "manager"}, "lost", "✕ unreachable"),
        ({"reachable": False, "state": "locked"}, "lost", "✕ locked"),
        ({"reachable": False, "state": "daemon_down"}, "lost", "✕ engine down"),
        ({"reachable": False, "state": "quorum_lost"}, "lost", "✕ quorum lost"),
    ],
)
def test_state_of_a_manager(changes: dict[str, Any], state: str, words: str) -> None:
    (zone,) = zones_of([member("m1", **changes)])
    assert zone["managers"] == [{"class": state, "name": "m1", "status": words}]


@pytest.mark.parametrize(
    ("reachable", "slots"),
    [(3, ["slot", "slot", "majority", "slot"]), (1, ["slot", "slot empty", "majority", "slot empty"])],
)
def test_a_line_is_where_the_majority_is(reachable: int, slots: list[str]) -> None:
    quorum = {"managers": 3, "reachable": reachable, "majority": 2, "can_lose": 0}
    assert page(quorum=quorum)["cards"][0]["slots"] == slots


# -- the time lines --------------------------------------------------------------------------------------------------


def test_certificates() -> None:
    found = page(
        member("m2", certificate_expires="2026-11-25T11:59:59Z"),
        member("m1", certificate_expires="2027-01-09T12:00:00Z"),
        member("m3", certificate_expires=None),
    )
    assert rows(found, "Certificates") == [
        ["m1", "2027-01-09, in 45 days"],
        ["m2", "✕ expired 2026-11-25"],
        ["root CA", "2046-11-20, in 19 years"],
    ]
    (part,) = [part for part in found["cards"][0]["sections"] if part["title"] == "Certificates"]
    bars = [row[1]["attributes"]["style"] for row in part["tables"][0]["rows"]]
    assert bars == ["--part: 50%", None, "--part: 100%"]


def test_backups() -> None:
    archives = [
        archive("2026-11-10T12:00:00Z"),
        archive("2026-11-25T11:30:00Z"),
        archive("2026-10-01T12:00:00Z"),
        archive("2026-11-24T11:00:00Z", good=False, problem="it ends too early"),
    ]
    found = rows(page(archives=archives), "Backups")
    assert [row[1] for row in found] == ["less than an hour ago", "25 hours ago", "15 days ago", "55 days ago"]
    assert [row[5] for row in found] == ["", "✕ it ends too early", "", ""]
    (part,) = [part for part in page(archives=archives)["cards"][0]["sections"] if part["title"] == "Backups"]
    marks = [mark for mark in part["timelines"][0] if mark["attributes"]["class"] != "tick"]
    places = [mark["attributes"]["style"] for mark in marks]
    assert places == ["left: 99.9%", "left: 96.5%", "left: 50.0%"]
    assert [mark["text"] for mark in marks] == ["●", "✕", "●"]
    assert len(rows(page(archives=archives * 3), "Backups")) == 10


# -- the whole -------------------------------------------------------------------------------------------------------


def finding(severity: str, text: str = "what") -> dict[str, str]:
    return {"id": "id", "severity": severity, "object": text, "what": text, "remedy": text}


def node(name: str, **changes: Any) -> dict[str, Any]:
    facts = {"id": "1", "hostname": name, "role": "worker", "state": "ready", "availability": "active"}
    return {**facts, "address": "10.0.0.1", "engine_version": "28.5.2", "manager": None, **changes}


def test_swarm() -> None:
    found = page(
        member("m1", leader=True),
        name="production",
        worst="warning",
        findings=[finding("warning")],
        services=[
            {"name": "a", "mode": "global", "desired": 2, "running": 2},
            {"name": "z", "mode": "replicated", "desired": 3, "running": 2},
        ],
        nodes=[node("w1"), node("m1", role="manager", manager={"leader": True})],
        unlock_keys=[{"fingerprint": "f1", "created": "2026-11-23T12:00:00Z", "retired": None}],
    )
    (card,) = found["cards"]
    assert (found["time"], found["verdict"], card["name"]) == (
        "2026-11-25T12:00:00Z",
        "! needs attention",
        "production",
    )
    assert card["lines"][1] == f"Swarm {CLUSTER}, autolock on, 2 nodes, 2 services, 1 with missing replicas"
    assert rows(found, "Findings") == [["! warning", "what", "what", "what"]]
    assert rows(found, "Services") == [["z", "replicated", "✕ 2 of 3"], ["a", "global", "2 of 2"]]
    assert [row[:2] for row in rows(found, "Nodes")] == [["m1", "manager, leader"], ["w1", "worker"]]
    assert rows(found, "Unlock keys in the escrow") == [["f1", "2026-11-23T12:00:00Z", "2 days", "in use"]]


def test_hosts_in_no_swarm_have_a_card() -> None:
    found = page(others=[{"host": "h", "state": "unreachable", "problem": "no answer"}])["cards"][1]
    assert (found["name"], found["class"]) == ("Hosts in no swarm", "error")


# -- the templates ---------------------------------------------------------------------------------------------------


def rendered(kind: str, found: dict[str, Any]) -> str:
    """As ansible.builtin.template renders it, which is on the controller: a managed node's Python has no Jinja."""
    jinja2 = pytest.importorskip("jinja2")
    templates = Path(__file__).parents[6] / "roles" / "report" / "templates"
    loader = jinja2.FileSystemLoader(str(templates))
    environment = jinja2.Environment(trim_blocks=True, undefined=jinja2.StrictUndefined, loader=loader)
    text: str = environment.get_template(f"page.{kind}.j2").render(__report_placed={"page": found})
    return text


def hostile_page() -> dict[str, Any]:
    """A page with a name or a text that is hostile in every place."""
    damaged = archive("2026-11-25T11:30:00Z", path=HOSTILE, good=False, problem=HOSTILE)
    damaged["manifest"]["node"]["hostname"] = HOSTILE
    return page(
        member(HOSTILE, zone=HOSTILE, leader=True),
        member("m2", zone=None, state=HOSTILE, reachable=False, certificate_expires="2026-01-01T00:00:00Z"),
        name=HOSTILE,
        worst="error",
        findings=[finding("error", HOSTILE)],
        others=[{"host": HOSTILE, "state": HOSTILE, "problem": HOSTILE}],
        nodes=[node(HOSTILE, state=HOSTILE, address=HOSTILE, engine_version=HOSTILE)],
        services=[{"name": HOSTILE, "mode": HOSTILE, "desired": 2, "running": 1}],
        archives=[damaged, archive("2026-11-24T11:30:00Z")],
        unlock_keys=[{"fingerprint": HOSTILE, "created": "2026-11-23T12:00:00Z", "retired": HOSTILE}],
    )


def test_html_is_well_formed_whatever_is_in_it() -> None:
    text = rendered("html", hostile_page())
    assert "<script" not in text
    assert text.count("&lt;script&gt;") > 15
    # nothing is loaded from elsewhere
    assert not re.search(r"(src|href|url\(|@import)", text)
    ElementTree.fromstring(re.sub(r"<!DOCTYPE html>|<meta[^>]*>|<style>.*?</style>", "", text, flags=re.DOTALL))


def test_a_swarm_without_a_leader() -> None:
    found = page(member("m1", reachable=False, state="quorum_lost"), quorum=None, autolock=None, root_ca_expires=None)
    for kind in ("html", "md"):
        text = rendered(kind, found)
        assert "no leader" in text
        assert "no archive was found" in text


def test_every_row_of_a_table_in_markdown_has_as_many_cells_as_its_head() -> None:
    text = rendered("md", hostile_page())
    assert "<script" not in text
    cells, tables = 0, 0
    for line in text.splitlines():
        if not line.startswith("|"):
            cells = 0
            continue
        found = len(re.findall(r"(?<!\\)\|", line))
        tables += not cells
        assert cells in (0, found), line
        cells = found
    assert tables == 8


def test_the_last_changes_and_how_far_a_restore_goes_back() -> None:
    newest = {"created": "2026-11-25T03:00:00Z"}
    found = page(archives=[archive(newest["created"])], newest_archive=newest, reaches_back_to="2026-11-20T03:00:00Z")
    assert rows(found, "Recent changes") == [
        ["2026-11-24T11:00:00Z", "REMOVED", f"secret {HOSTILE}", "or later"],
        ["2026-11-24T10:00:00Z", "changed", "service web", "replicas: 2 -> 3"],
    ]
    (notes,) = [part["notes"] for part in found["cards"][0]["sections"] if part["title"] == "Backups"]
    assert notes == ["A restore can go back to any point in time from 2026-11-20T03:00:00Z to 2026-11-25T03:00:00Z."]


def test_only_long_cells_may_wrap_and_each_cell_names_its_column() -> None:
    path = f"/var/backups/quorate-swarm/swarm_{CLUSTER}_20261125T113000Z.tar.gz"
    text = rendered("html", page(archives=[archive("2026-11-25T11:30:00Z", path=path)]))
    root = ElementTree.fromstring(re.sub(r"<!DOCTYPE html>|<meta[^>]*>|<style>.*?</style>", "", text, flags=re.DOTALL))
    row = root.findall(".//details[summary='Backups']//td")
    assert [cell.get("data-column") for cell in row] == ["created", "age", "manager", "size", "archive", "problem"]
    assert [cell.text for cell in row if "long" in cell.get("class", "").split()] == [path]


@pytest.mark.parametrize(("problem", "hidden"), [(None, ["problem"]), ("truncated", [])])
def test_html_hides_a_column_only_if_all_its_cells_are_empty(problem: str | None, hidden: list[str]) -> None:
    archives = [archive("2026-11-25T11:30:00Z"), archive("2026-11-24T11:30:00Z", good=not problem, problem=problem)]
    text = rendered("html", page(archives=archives))
    root = ElementTree.fromstring(re.sub(r"<!DOCTYPE html>|<meta[^>]*>|<style>.*?</style>", "", text, flags=re.DOTALL))
    (backups,) = root.findall(".//details[summary='Backups']")
    assert [heading.text for heading in backups.findall(".//th[@hidden]")] == hidden
    assert [cell.get("data-column") for cell in backups.findall(".//td[@hidden]")] == hidden * 2
