# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""List what was created, changed and removed in each swarm."""

import dataclasses
import json
import typing as t

from ....module_utils import say
from ....module_utils.encoding import encode
from ....module_utils.errors import Refused
from ....module_utils.moment import moment
from ....module_utils.parsing.object_names import suggestion
from ....module_utils.raft.timeline.earlier_state import EarlierState
from ....module_utils.results.archive_fetch import FetchedArchive
from ....module_utils.results.history import FieldValue, HistoryEvent, HistoryResult
from ...framework.output.layout import table
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail, with_brief
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import NO_ANSWER, Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.swarms import describe_states, limited_to, strays, swarms_of
from ...swarm.applications import earlier_states
from ...swarm.nodes.wording import counted_were
from .options import HistoryOptions

PLANNER = Planner(subject=EACH_SWARM)
_ATTEMPTED = "read the history"
_ANY_SWARM = "any"
_FROM_ARCHIVE = say.options({"swarm_archive": "ARCHIVE"})
_ACTIONS = {"create": "created", "update": "changed", "remove": "REMOVED"}
_MAX_VALUE_LENGTH = 60
#: The time of a removal is shown as a range only if it is uncertain by more than this many seconds.
_TIME_TOLERANCE = 60


@dataclasses.dataclass(kw_only=True)
class HistoryPlan(Plan):
    #: For each host that reads a log, the swarm whose unlock keys it needs.
    steps: dict[str, str] = dataclasses.field(default_factory=dict)
    swarms: dict[str, list[str]]  #: for each of these hosts, the swarms that `latest` may refer to
    unread: list[str]  #: an error for each swarm whose log no host can read


@dataclasses.dataclass(kw_only=True)
class HistoryReport(Plan):
    files: dict[str, str] = dataclasses.field(default_factory=dict)  #: the JSON lines of each history_file


@PLANNER.phase(required=["__history_info"])
def plan(play: Play) -> HistoryPlan:
    """Choose the hosts that read a raft log: one manager per swarm, or one host for each archive."""
    swarms = swarms_of(play.infos)
    by_source: dict[tuple[str, str | None], dict[str, HostInfo]] = {}
    for infos in [
        *(swarm.infos for swarm in swarms),
        *({host: play.infos[host]} for host in strays(play.infos, swarms)),
    ]:
        site = play.adopt_settings(infos, must_agree=False).shared
        by_source.setdefault((site.swarm_archive, site.swarm_archive and site.swarm_archive_on), {}).update(infos)
    decided = HistoryPlan(swarms={}, unread=[])
    for (archive, archive_host), infos in by_source.items():
        responding = [host for host in play.hosts if host in infos and not infos[host].is_silent]
        part = (
            _choose_archive_reader(infos, archive_host, responding)
            if archive
            else _choose_log_readers(infos, responding)
        )
        decided.steps.update(part.steps)
        decided.swarms.update(part.swarms)
        decided.unread += part.unread
    if not decided.steps:
        cause = say.text(t"no manager can read its log ({describe_states(play.infos)})")
        raise Refused(_ATTEMPTED, cause, t"To read a backup instead, add {_FROM_ARCHIVE}")
    return decided


def _choose_archive_reader(infos: HostInfos, archive_host: str | None, responding: list[str]) -> HistoryPlan:
    if not responding:
        raise Refused(_ATTEMPTED, t"no host can read the archive ({describe_states(infos)})")
    reader = archive_host if archive_host in responding else responding[0]
    cluster_ids = [swarm.cluster_id for swarm in swarms_of(infos)]
    return HistoryPlan(steps={reader: _ANY_SWARM}, swarms={reader: cluster_ids}, unread=[])


def _choose_log_readers(infos: HostInfos, responding: list[str]) -> HistoryPlan:
    decided = HistoryPlan(swarms={}, unread=[])
    for swarm in swarms_of(infos):
        with_log = (host for host in responding if host in swarm.infos and infos[host].state_directory.raft)
        reader = swarm.host or next(with_log, None)
        if reader:
            decided.steps[reader] = swarm.cluster_id
            decided.swarms[reader] = [swarm.cluster_id]
        else:
            decided.unread.append(
                say.text(
                    t"{say.swarm_label(swarm.cluster_id)}no host can read its log ({describe_states(swarm.infos)})"
                )
            )
    return decided


@PLANNER.phase(
    required=["__history_info", "__history_plan", "__history_log"],
    optional=["__history_other_taken", "__swarm_archive_taken"],
)
def report(play: Play) -> HistoryReport:
    """Report the changes in each raft log as a table, and collect the JSON lines for history_file."""
    decided = play.required("plan", HistoryPlan)
    result = HistoryReport()
    members = {host: swarm.infos for swarm in swarms_of(play.infos) for host in swarm.infos}
    for host, cluster_id in decided.steps.items():
        own = play.for_hosts(members.get(host, [host]), actor=host)
        log = play.outcomes("log", HistoryResult).get(host, Outcome(HistoryResult, NO_ANSWER))
        fetched = play.outcome("archive_taken", FetchedArchive, host)
        source = _archive_name(own.shared.swarm_archive, fetched) if cluster_id == _ANY_SWARM else say.swarm(cluster_id)
        label = source + " on " if cluster_id == _ANY_SWARM else say.swarm_label(cluster_id, " on ")
        if fetched.failed:
            result.failures.append(say.text(t"{label}{host}: FAILED: the archive could not be fetched, see above"))
        elif log.value is None:
            result.failures.append(say.text(t"{label}{host}: FAILED: {log.cause}"))
        else:
            result.lines += _section(own, host, source, log.value)
            kind = "difference" if own.options_for(HistoryOptions).compared_with else "change"
            result.verdict.append(say.text(t"{counted_were(len(log.value.events), kind)} listed for {source}."))
            records = ({"source": source, **encode(event)} for event in log.value.events)
            if file := own.options_for(HistoryOptions).file:
                result.files[file] = result.files.get(file, "") + "".join(
                    f"{json.dumps(record)}\n" for record in records
                )
    result.failures += decided.unread
    return result


def _section(play: Play, host: str, source: str, log: HistoryResult) -> list[str]:
    """Return the heading, table and notes for one log."""
    body = [*_table(log.events), *_unmatched(log)]
    compared_with = play.options_for(HistoryOptions).compared_with
    if not compared_with:
        return [say.text(t"{source}, read on {host}:"), *body, *_notes(play, host, log)]
    baseline = _archive_name(compared_with, play.outcome("other_taken", FetchedArchive, host))
    if not log.events:
        body.append("There is no difference.")
    return [say.text(t"{source}, compared with {baseline}, read on {host}:"), *body]


def _for_log(play: Play, host: str, command: str) -> str:
    """Return a playbook command with the options that make it read the same raft log as this host."""
    site = play.shared
    if site.swarm_archive:
        given = {"swarm_archive": site.swarm_archive, "swarm_archive_on": site.swarm_archive_on}
        return say.command(t"{command} {say.options({name: value for name, value in given.items() if value})}")
    swarms = swarms_of(play.infos)
    hosts = next((swarm.infos for swarm in swarms if host in swarm.infos), [host])
    return limited_to(hosts, command) if len(swarms) > 1 else command


def _archive_name(given: str, fetched: Outcome[FetchedArchive]) -> str:
    """Return the archive as the operator named it, with `latest` resolved."""
    if given.strip().lower() == "latest" and fetched.value:
        return say.text(t"{fetched.value.name} of {say.swarm(fetched.value.cluster_id)}")
    return given


def _table(events: t.Sequence[HistoryEvent]) -> list[str]:
    """Return a line for each event, and one for each further changed field."""
    if not events:
        return []
    rows: list[tuple[str, ...]] = [("time", "what", "kind", "name", "")]
    for event in events:
        first, *others = _details(event) or [""]
        rows.append((event.time, _ACTIONS[event.action], event.kind[:-1], event.name, first))
        rows += [("", "", "", "", change) for change in others]
    if not any(event.time for event in events):  # a comparison has no times
        rows = [row[1:] for row in rows]
    return [_with_table_row(line, rows[0], row) for line, row in zip(table(rows), rows, strict=False)]


def _with_table_row(line: str, headings: t.Sequence[str], row: t.Sequence[str]) -> str:
    """Attach its table row to a line. The headings need -v, because the summary callback prints its own."""
    if row is headings:
        return detail(line)
    return with_brief(line, {heading.upper() or "CHANGE": cell for heading, cell in zip(headings, row, strict=False)})


def brief(event: HistoryEvent) -> list[str]:
    """Format an event as one table row: time, action, object and changed fields."""
    return [event.time, _ACTIONS[event.action], f"{event.kind[:-1]} {event.name}", "; ".join(_details(event))]


def _details(event: HistoryEvent) -> list[str]:
    """Return the changed fields of an update, or the time range of a removal."""
    if event.action == "remove":
        if not event.time:
            return []
        if not event.until:
            return ["or later"]
        is_precise = moment(event.until) - moment(event.time) <= _TIME_TOLERANCE
        return [] if is_precise else [f"or later, before {event.until}"]
    if event.changes is None:
        return ["possibly only its status: the previous spec is not in the log"]
    return [f"{field}: {_format_change(*map(_format_value, pair))}" for field, pair in event.changes.items()]


def _format_change(before: str, after: str) -> str:
    if not before or not after:
        return f"set to {after}" if after else f"no longer {before}"
    return f"{before} -> {after}" if before != after else "changed"


def _format_value(value: FieldValue) -> str:
    if value is None:
        return ""
    text = " ".join(value) if isinstance(value, list) else str(value) or "(empty)"
    return text if len(text) <= _MAX_VALUE_LENGTH else f"{text[: _MAX_VALUE_LENGTH - 3]}..."


def _unmatched(log: HistoryResult) -> t.Iterator[str]:
    for entry in log.unmatched:
        yield f"history_objects: {entry.name} matches nothing in this log. {suggestion(entry.nearest)}".strip()


def _notes(play: Play, host: str, log: HistoryResult) -> t.Iterator[str]:
    """Say what the table omits, and how to undo its changes."""
    if not log.events:
        yield "No matching changes."
    if log.older:
        yield say.text(
            t"{log.older} older changes are not shown. To list all, add {say.options({'history_newest': '0'})}"
        )
    yield (
        say.text(
            t"The log covers {log.read_since} to {log.read_until} and does not record who made a change. "
            t"For earlier changes, add {_FROM_ARCHIVE}"
        )
    )
    if log.undo:
        yield _undo(play, host, log.undo)
    if log.missing:
        yield f"{log.missing} entries are missing from this log, because the manager was offline. Choose another manager with --limit."
    if log.sealed:
        yield f"{log.sealed} older entries cannot be decrypted, because autolock was switched or the swarm was restored since."


def _undo(play: Play, host: str, state: EarlierState) -> str:
    """Say what has changed since an earlier state, and how to return to it."""
    if not state.differences:
        return f"Nothing is left to undo: what was changed or removed since {state.time} is again as it was."
    command = _for_log(play, host, earlier_states.return_command(state))
    return say.text(t"Changed since {state.time}: {earlier_states.describe(state)}. To undo that: {command}")
