# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell what was created, changed and removed in every swarm."""

from __future__ import annotations

import json
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.object_names import suggestion
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Plan, Play

_DONE = {"create": "created", "update": "changed", "remove": "REMOVED"}
_COME_BACK = ("configs", "networks", "secrets", "services")
_LONGEST = 60  # characters of a value
_SOON = 60  # seconds between the entries around a removal that are not worth a word


def plan(play: Play) -> Plan:
    """Give each host that reads a log the swarm whose unlock keys it needs: one manager a swarm, or one for the archive.

    Facts: C(unread), why nobody reads the log of some swarms; C(swarms), for each of those hosts the swarms that C(latest) may
    refer to.
    """
    infos, attempted = play.infos, "tell the history"
    able = [host for host in play.hosts if not infos[host].is_silent]
    if play.options["swarm_archive"]:
        if not able:
            raise Refused(attempted, f"no host can read the archive ({fleet.unable(infos)})")
        where = play.options["swarm_archive_on"]
        reader = where if where in able else able[0]
        swarms = [swarm.cluster_id for swarm in fleet.swarms_of(infos)]
        return Plan(steps={reader: "any"}, facts={"unread": [], "swarms": {reader: swarms}})
    steps, unread = {}, []
    for swarm in fleet.swarms_of(infos):
        host = swarm.host or next((host for host in able if host in swarm.infos and infos[host].disk.get("raft")), None)
        if host:
            steps[host] = swarm.cluster_id
        else:
            unread.append(f"swarm {swarm.cluster_id}: nobody can read its log ({fleet.unable(swarm.infos)})")
    if not steps:
        raise Refused(attempted, f"no manager can read its log ({fleet.unable(infos)})", "Set swarm_archive")
    return Plan(steps=steps, facts={"unread": unread, "swarms": {host: [cluster] for host, cluster in steps.items()}})


def report(play: Play) -> Plan:
    """Print a table for each log. Facts: C(json_lines), the same for programs."""
    decided, answer, events = play.result("plan"), Plan(), []
    for host, cluster in decided["steps"].items():
        told = play.said["told"].get(host, Answer(unreachable=True))
        fetched = play.said.get("archive_taken", {}).get(host, Answer())
        what = f"swarm {cluster}" if cluster != "any" else _archive_name(play.options["swarm_archive"], fetched)
        if fetched.get("failed"):
            answer.failures.append(f"{what} on {host}: FAILED: the archive could not be fetched, see above")
        elif told.cause:
            answer.failures.append(f"{what} on {host}: FAILED: {told.cause}")
        else:
            other = _archive_name(play.options["compared_with"], play.said.get("other_taken", {}).get(host))
            limits = _limits(told) if not other else [] if told["events"] else ["There is no difference."]
            head = f"{what}, {f'beside {other}, ' if other else ''}read on {host}:"
            answer.lines += [head, *_table(told["events"]), *_unmatched(told), *limits]
            events += [{"source": what, **event} for event in told["events"]]
    answer.failures += decided["unread"]
    answer.facts["json_lines"] = "".join(f"{json.dumps(event)}\n" for event in events)
    return answer


def _archive_name(given: str, fetched: Info | None) -> str:
    """The archive as the operator named it, with C(latest) resolved."""
    return (
        f"{fetched['name']} of swarm {fetched['cluster_id']}"
        if given.strip().lower() == "latest" and fetched and "name" in fetched
        else given
    )


def _table(events: t.Sequence[Info]) -> t.Iterator[str]:
    """A line for each change, and one for each further field that it changed."""
    rows: list[tuple[str, ...]] = [("time", "what", "kind", "name", "")]
    for event in events:
        first, *others = _details(event) or [""]
        rows.append((event["time"], _DONE[event["action"]], event["kind"][:-1], event["name"], first))
        rows += [("", "", "", "", detail) for detail in others]
    if not any(event["time"] for event in events):  # they were compared
        rows = [row[1:] for row in rows]
    widths = [max(map(len, column)) for column in zip(*rows)]
    for row in rows if events else ():
        yield "  ".join(text.ljust(width) for text, width in zip(row, widths)).rstrip()


def brief(event: Info) -> list[str]:
    """A change as a row of a table: when it was, what was done, to what, and to which fields."""
    what = f"{event['kind'][:-1]} {event['name']}"
    return [event["time"], _DONE[event["action"]], what, "; ".join(_details(event))]


def _details(event: Info) -> list[str]:
    """What else is known of a change: its fields, or when a removal was, which has no time of its own."""
    if event["action"] == "remove":
        if not event["time"]:  # it was compared
            return []
        if not event["until"]:
            return ["or later"]
        is_soon = moment(event["until"]) - moment(event["time"]) <= _SOON
        return [] if is_soon else [f"or later, before {event['until']}"]
    if event["changes"] is None:
        return ["perhaps only its state: what it was before is not in the log"]
    return [f"{field}: {_change(*map(_text, pair))}" for field, pair in event["changes"].items()]


def _change(before: str, after: str) -> str:
    if not before or not after:
        return f"set to {after}" if after else f"no longer {before}"
    return f"{before} -> {after}" if before != after else "changed"


def _text(value: t.Any) -> str:
    """A value in a table; empty when there is none."""
    text = " ".join(map(str, value)) if isinstance(value, list) else "" if value is None else str(value) or "(empty)"
    return text if len(text) <= _LONGEST else f"{text[: _LONGEST - 3]}..."


def _unmatched(told: Info) -> t.Iterator[str]:
    for entry in told.get("unmatched") or ():
        yield f"history_objects: {entry['name']} matches nothing in this log. {suggestion(entry['nearest'])}".strip()


def _limits(told: Info) -> t.Iterator[str]:
    """What the table does not tell."""
    if not told["events"]:
        yield "Nothing of that kind has happened."
    if told["older"]:
        yield f"{told['older']} older changes are left out: see history_newest and history_since."
    yield (
        f"The log tells what happened from {told['read_since']} to {told['read_until']}, and not who did it. "
        "For what was before, set swarm_archive to an archive."
    )
    removed = [event for event in told["events"] if event["action"] == "remove" and event["kind"] in _COME_BACK]
    if removed:
        last = removed[-1]
        is_stack = last.get("stack") and len(removed) > 1 and removed[-2].get("stack") == last["stack"]
        word = f"stack/{last['stack']}" if is_stack else f"{last['kind'][:-1]}/{last['name']}"
        yield f"What was removed comes back by quorate.swarm.bring_back, such as with -e bring_back={word}"
    if told.get("missing"):
        yield f"{told['missing']} entries are missing from this log, because the manager was away. Read another one with --limit."
    if told["sealed"]:
        yield f"{told['sealed']} older entries of it do not open any more, because autolock was switched since."
