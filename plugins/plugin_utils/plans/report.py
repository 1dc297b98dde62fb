# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lay out what the role health has found as a page for people.

A page has a card for each swarm, with pictures, lines and tables. The templates only write them down: as HTML, and
without the pictures as Markdown.
"""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment, moment_text
from ansible_collections.quorate.swarm.plugins.plugin_utils.fleet import quorum_words
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Json, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans.history import brief

_DAY = 86400
#: Days before now that the picture of the backups shows, and those that have a mark.
_BACKUP_DAYS, _TICKS = 30, (30, 21, 14, 7, 0)
#: Days after which the bar of a certificate is full.
_CERTIFICATE_DAYS = 90
#: Tables with more rows are folded.
_LONG = 15
_VERDICTS = {"error": "✕ not healthy", "warning": "! needs attention"}
_SIGNS = {"leader": "★", "reachable": "✓", "lost": "✕", "error": "✕", "warning": "!"}


def plan(play: Play) -> Plan:
    """Return the C(page), and where it is going to be."""
    result, options = play.result("health_result"), play.options
    cards = [
        _card(
            swarm,
            str(options["names"].get(swarm["cluster_id"], "")),
            play.now,
            play.said.get("history", {}).get(swarm["host"], Answer()),
            options["archives"],
        )
        for swarm in result["swarms"]
    ]
    if result["others"]:
        rows = [[other["host"], other["state"], _bad(other["problem"])] for other in result["others"]]
        is_bad = any(other["problem"] for other in result["others"])
        parts = [_part("Hosts", ("host", "state", "problem"), rows)]
        head = _head("Hosts in no swarm", "error" if is_bad else None)
        cards.append({**head, "zones": [], "slots": [], "lines": [], "parts": parts})
    page = {**_head(options["title"], result["worst"]), "time": moment_text(play.now), "cards": cards}
    files = [f"{options['directory']}/quorate-swarm.{kind}" for kind in ("html", "md")]
    return Plan(
        lines=[f"{page['verdict']}. Will write {files[0]} on {options['host']}"],
        facts={"page": page},
        stats={"good": result["worst"] != "error", "host": options["host"], "files": files},
    )


def _head(name: str, worst: str | None) -> Json:
    return {"name": name, "class": worst or "healthy", "verdict": _VERDICTS.get(worst or "", "✓ healthy")}


def _card(swarm: Info, name: str, now: float, history: Answer, listed_archives: int) -> Json:
    """What is shown of a swarm."""
    quorum, services = swarm["quorum"], swarm["services"]
    jobs = [service for service in services if service["mode"].endswith("_job")]  # their tasks are meant to end
    below = [service for service in services if service not in jobs and service["running"] < service["desired"]]
    autolock = {True: "on", False: "off"}.get(swarm["autolock"], "not known")
    counts = [_count(len(swarm["nodes"]), "node"), _count(len(services), "service")]
    counts += [f"{len(below)} below their replicas"] if below else []
    slots: list[str] = []
    if quorum:
        slots = ["slot"] * quorum["reachable"] + ["slot empty"] * (quorum["managers"] - quorum["reachable"])
        slots.insert(quorum["majority"], "majority")
    todo = [
        [_cell(f"{_SIGNS.get(found['severity'], '')} {found['severity']}", found["severity"])]
        + [found[name] for name in ("object", "what", "remedy")]
        for found in swarm["findings"]
    ]
    keys = [
        [key["fingerprint"], key["created"], _days(now - moment(key["created"])), key["retired"] or "in use"]
        for key in swarm["unlock_keys"]
    ]
    nodes = [
        [node["hostname"] or node["id"], node["role"] + ", leader" * bool((node["manager"] or {}).get("leader"))]
        + [_cell(node["state"], "" if node["state"] == "ready" else "bad")]
        + [node[name] for name in ("availability", "address", "engine_version")]
        for node in sorted(swarm["nodes"], key=lambda node: (node["role"] != "manager", node["hostname"]))
    ]
    running = []
    for service in sorted(services, key=lambda service: (service not in below, service["name"])):
        tasks = str(service["running"]) if service in jobs else f"{service['running']} of {service['desired']}"
        running.append([service["name"], service["mode"].replace("_", " "), _bad(tasks) if service in below else tasks])
    parts = [
        _part("What to do", ("severity", "object", "what", "remedy"), todo),
        _backups(swarm, now, listed_archives),
        _part("Last changes", ("time", "what", "object", "fields"), map(brief, reversed(history.get("events", ())))),
        _certificates(swarm, now),
        _part("Unlock keys in the escrow", ("fingerprint", "created", "age", "retired"), keys),
        _part("Nodes", ("node", "role", "state", "availability", "address", "engine"), nodes),
        _part("Services", ("service", "mode", "running"), running),
    ]
    return {
        **_head(name or swarm["cluster_id"], swarm["worst"]),
        "zones": managers_by_zone(swarm["members"]),
        "slots": slots,
        "lines": [
            quorum_words(quorum) if quorum else "✕ no leader: the swarm cannot be changed, its services keep running",
            f"Swarm {swarm['cluster_id']}, autolock {autolock}, {', '.join(counts)}",
        ],
        "parts": [part for part in parts if part["tables"] or part["notes"]],
    }


def managers_by_zone(members: t.Sequence[Info]) -> list[Json]:
    """The managers of a swarm, as boxes in those of their zones."""
    zones: dict[str, list[Json]] = {}
    for member in sorted(members, key=lambda found: (found["zone"] or "", found["hostname"] or found["host"])):
        if member["is_manager"]:
            state = "leader" if member["leader"] else "reachable" if member["reachable"] else "lost"
            told = member["state"] if state == "lost" and member["state"] not in (None, "manager") else state
            words = {"lost": "unreachable", "daemon_down": "engine down"}.get(told, told).replace("_", " ")
            words = f"{_SIGNS[state]} {words}" + (", drained" if member["availability"] == "drain" else "")
            name = member["hostname"] or member["host"] or member["node_id"]
            zones.setdefault(member["zone"] or "", []).append({"class": state, "name": name, "words": words})
    nowhere = "no zone" if len(zones) > 1 else "managers"
    return [{"name": name or nowhere, "managers": managers} for name, managers in zones.items()]


def _backups(swarm: Info, now: float, listed: int) -> Json:
    """The newest archives as a table, below a picture of all of the last thirty days."""
    archives = sorted(swarm["archives"], key=lambda entry: str(entry["manifest"]["created"]), reverse=True)
    marks = [_mark(days, "tick", f"-{days} d" if days else "now") for days in _TICKS]
    rows = []
    for entry in archives:
        created = entry["manifest"]["created"]
        age = now - moment(created)
        size = f"{entry['size'] / 1e6:.1f} MB" if entry["size"] >= 1e6 else f"{entry['size'] / 1e3:.0f} kB"
        made = (created, f"{_days(age)} ago", entry["manifest"]["node"]["hostname"])
        rows.append([*made, size, entry["path"], _bad("" if entry["good"] else entry["problem"])])
        if age <= _BACKUP_DAYS * _DAY:
            marks.append(_mark(age / _DAY, *(("good", "●") if entry["good"] else ("bad", "✕")), title=created))
    notes = [f"and {len(rows) - listed} older ones"] if len(rows) > listed else []
    if swarm["reaches_back_to"]:
        since, until = swarm["reaches_back_to"], swarm["newest_archive"]["created"]
        notes.append(f"A restore can go back to any moment from {since} to {until}.")
    columns = ("made", "age", "of", "size", "archive", "problem")
    if not rows:
        return _part("Backups", columns, rows, notes=["✕ no archive was found"])
    return _part("Backups", columns, rows[:listed], marks=marks, notes=notes)


def _mark(days: float, style: str, text: str, *, title: str = "") -> Json:
    """A mark on the line of the backups, so many days before now."""
    left = 100 - 100 * max(days, 0) / _BACKUP_DAYS
    return {"text": text, "attributes": {"class": style, "style": f"left: {left:.1f}%", "title": title or text}}


def _certificates(swarm: Info, now: float) -> Json:
    """How long the certificates of the nodes and of the root CA are valid, each with a bar."""
    ends = [(member["hostname"] or member["host"], member["certificate_expires"]) for member in swarm["members"]]
    rows = []
    for name, end in [*sorted(ends, key=str), ("root CA", swarm["root_ca_expires"])]:
        if not end:
            continue
        left = moment(end) - now
        part = min(100, max(0, 100 * left / _DAY / _CERTIFICATE_DAYS))
        words = f"{end[:10]}, in {_days(left)}"
        rows.append([name, _cell(words, "bar", f"--part: {part:.0f}%") if left > 0 else _bad(f"expired {end[:10]}")])
    return _part("Certificates", ("of", "valid until"), rows, notes=[] if rows else ["No host was asked for them."])


def _part(
    title: str,
    columns: t.Sequence[str],
    rows: t.Iterable[t.Sequence[t.Any]],
    *,
    marks: t.Sequence[Json] = (),
    notes: t.Sequence[str] = (),
) -> Json:
    """A part of a card: a table, below a line with marks. A cell is a text, or what _cell() returns."""
    cells = [[cell if isinstance(cell, dict) else _cell(cell) for cell in row] for row in rows]
    return {
        "title": title,
        "attributes": {} if len(cells) > _LONG else {"open": "open"},
        "lines": [marks] if marks else [],
        "tables": [{"columns": columns, "rows": cells}] if cells else [],
        "notes": notes,
    }


def _cell(text: t.Any, kind: str = "", style: str | None = None) -> Json:
    return {"text": str(text or ""), "attributes": {"class": kind, "style": style}}


def _bad(text: str | None) -> Json:
    return _cell(f"✕ {text}" if text else "", "bad")


def _count(number: int, noun: str) -> str:
    return f"{number} {noun}{'s' * (number != 1)}"


def _days(seconds: float) -> str:
    """A span of time, as people say it."""
    hours = seconds / 3600
    if hours < 1:
        return "less than an hour"
    if hours < 48:
        return _count(int(hours), "hour")
    if hours < 730 * 24:
        return f"{int(hours / 24)} days"
    return f"{int(hours / 24 / 365.25)} years"
