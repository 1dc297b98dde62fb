# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which data of recovery points is test-restored, and report the results. Pure."""

import collections
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.encoding import OMIT_NONE
from ....module_utils.moment import moment_text
from ....module_utils.results.data_verify import DataVerifyResult, TrialResult
from ...framework.planning.lines import with_brief
from ...framework.planning.options.verify_backup import VerifyBackupOptions
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Play
from ...stores.points.point.manifest import Copy, Point
from ...stores.points.point.verification_record import ARCHIVE, VerificationRecord, Verified
from ...stores.points.restore.choice_lines import choice_lines
from ...stores.points.results import ChosenPoints
from ...stores.points.sources.settings import Selector
from .teams import Team
from .trials import RestoreTrial, Trials, VerifySteps, key_of, selects

#: Where several trials or hosts have a result for one copy, the first of these counts.
_WORST_FIRST = ("failed", "untested", "read", "restored", "checked")
_VERDICTS = {
    "checked": "verified by its check command",
    "restored": "restored, not checked",
    "read": "read and intact, but not restored",
    "failed": "NOT GOOD",
    "untested": "NOT VERIFIED",
}
_COUNTED = {
    "checked": "restored and checked",
    "restored": "restored without a check command",
    "read": "only read, for lack of space",
    "failed": "NOT GOOD",
    "untested": "NOT VERIFIED",
}


@dataclasses.dataclass(frozen=True)
class CopyVerdict:
    """An entry of `data` in the variable verify_backup_result, and in the statistic."""

    host: str  #: the verifying host
    cluster_id: str
    recovery_point: str  #: the one in which the copy was made
    node_id: str
    hostname: str
    kind: str
    source: str
    method: str
    result: str  #: as in TrialResult
    problem: str
    limitation: str = ""  #: as in TrialResult
    is_rejected: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: likewise

    def __str__(self) -> str:
        live = " (LIVE copy)" if self.method == "live" else ""
        name = say.text(t"{self.kind} {self.source} of {say.node(self.hostname)}{live}")
        line = say.text(t"{name} in recovery point {self.recovery_point}, on {self.host}: {self.outcome}")
        return say.text(t"{line}: {self.problem}") if self.problem and not self.limitation else line

    @property
    def outcome(self) -> str:
        """The result in words, without the problem."""
        verdict = _VERDICTS[self.result]
        if self.result == "untested" and not self.problem:
            verdict = "would be read" if self.limitation else "would be restored"
        return say.text(t"{verdict}, with limits: {self.limitation}") if self.limitation else verdict


class PointVerification:
    """Plans the test restores of the recovery points that one team verifies, and collects their results."""

    def __init__(self, play: Play, chosen: ChosenPoints, team: Team) -> None:
        self._play = play
        self._chosen = chosen
        self._selectors = Selector.parse(play.options_for(VerifyBackupOptions).data_select, "verify_backup_data_select")
        self._points = {choice.point.cluster_id: choice.point for choice in chosen.chosen}
        self._points.update((f"{point.cluster_id}/{point.id}", point) for point in chosen.passed_over)
        self._trials: dict[tuple[str, str], Trials] = {}  # by the key of the point, and the verifying host
        for key, point in self._points.items():
            for host, node_ids in team.shares(point).items():
                share = dataclasses.replace(point, copies=[copy for copy in point.copies if copy.node_id in node_ids])
                self._trials[key, host] = Trials(play, share, self._selectors)

    @property
    def points(self) -> list[Point]:
        return list(self._points.values())

    @property
    def cluster_ids(self) -> list[str]:
        return [chosen.point.cluster_id for chosen in self._chosen.chosen]

    @property
    def archives(self) -> dict[str, str]:
        """The display name of each archive, by its path on the controller."""
        own = (chosen for chosen in self._chosen.chosen if chosen.archive)
        return {
            chosen.archive: f"the archive of recovery point {chosen.archive_point or chosen.point.id}" for chosen in own
        }

    @property
    def node_names(self) -> list[tuple[str, str]]:
        """The host name and the inventory name of each node of the points."""
        return [(node.hostname, node.host) for point in self._points.values() for node in point.nodes]

    @property
    def unmatched(self) -> list[str]:
        copies = [(point, copy) for point in self._points.values() for copy in point.copies]
        unmatched = []
        for selector in self._selectors:
            if not any(selects(selector, point, copy) for point, copy in copies):
                unmatched.append(selector.text)
        return unmatched

    @property
    def problems(self) -> list[str]:
        """What is wrong with the points before anything is restored."""
        return [*self._chosen.problems, *self._gaps(is_exact=True)]

    def _gaps(self, *, is_exact: bool) -> list[str]:
        own = (chosen.point for chosen in self._chosen.chosen if chosen.is_exact == is_exact)
        return [
            f"Recovery point {point.id} is INCOMPLETE. " + failure
            for point in own
            for failure in point.printed_failures
        ]

    @property
    def choices(self) -> list[str]:
        """The lines that the plan of a restore would print about the tested copies, such as which point each comes from."""
        lines = [say.warning(text) for text in self._gaps(is_exact=False)]
        for chosen in self._chosen.chosen:
            lines += choice_lines(self._play, chosen, self._tried(chosen.point.cluster_id))
        return lines

    def _tried(self, key: str) -> list[Copy]:
        trials = [trial for (point, dummy), own in self._trials.items() if point == key for trial in own.trials]
        tried = {key_of(copy) for trial in trials for copy in trial.copies}
        return [copy for copy in self._points[key].copies if key_of(copy) in tried]

    def archive_entries(self, path: str, level: str, *, is_good: bool) -> list[tuple[str, Verified]]:
        """Return the result of an archive for the record, with the cluster ID. A success is recorded only to clear a failure."""
        chosen = next(choice for choice in self._chosen.chosen if choice.archive == path)
        time = moment_text(self._play.now)
        point = chosen.archive_point or chosen.point.id
        if is_good and point not in self._chosen.failed_archives:
            return []
        result = Verified("", "", ARCHIVE, level, time, point, "checked" if is_good else "failed")
        return [(chosen.point.cluster_id, result)]

    @property
    def caveats(self) -> list[str]:
        """The limits of what a successful verification proves about these copies."""
        found = []
        for key, point in self._points.items():
            found += dataclasses.replace(point, copies=self._tried(key)).caveats
        return found

    def steps(self, host: str) -> dict[str, VerifySteps]:
        """Return a host's options of swarm_data_verify, by cluster ID. Copies that a restore passes over are under CLUSTER/POINT."""
        return {
            key: own.steps for (key, verifier), own in self._trials.items() if verifier == host and own.steps.trials
        }

    def verdicts(self) -> list[CopyVerdict]:
        """Return a verdict for each copy and verifying host. A host that gave no result has verified nothing."""
        found: list[CopyVerdict] = []
        outcomes = self._play.outcomes("tried", DataVerifyResult)
        for (key, host), own in self._trials.items():
            outcome = outcomes.get(host, Outcome(DataVerifyResult, {}))
            item = next((item for item in outcome.items if item.loop_item(str) == key), None)
            tried = [trial for trial in own.trials if not trial.refusal]
            if item and item.value:
                results = item.value.trials
            else:
                results = [TrialResult("untested", (item or outcome).cause or "it was not tried")] * len(tried)
            refused = [(trial, TrialResult("untested", trial.refusal)) for trial in own.trials if trial.refusal]
            found += _verdicts(host, self._points[key], [*zip(tried, results, strict=False), *refused])
        # A good copy that is mounted beside a suspect one is tried twice. Its first result counts.
        unique: dict[CopyVerdict, CopyVerdict] = {}
        for verdict in found:
            unique.setdefault(
                dataclasses.replace(verdict, result="", problem="", limitation="", is_rejected=None), verdict
            )
        return list(unique.values())


def _verdicts(
    host: str, point: Point, results: t.Sequence[tuple[RestoreTrial, TrialResult]]
) -> t.Iterator[CopyVerdict]:
    by_copy = collections.defaultdict(list)
    for trial, result in results:
        for copy in trial.copies:
            by_copy[key_of(copy)].append((trial, result))
    for copy in point.copies:
        own = by_copy[key_of(copy)]
        if own:
            yield _verdict(host, point, copy, *min(own, key=lambda pair: _WORST_FIRST.index(pair[1].result)))


def _verdict(host: str, point: Point, copy: Copy, trial: RestoreTrial, result: TrialResult) -> CopyVerdict:
    service = f"service {trial.service}: " if trial.service else ""
    return CopyVerdict(
        host=host,
        cluster_id=point.cluster_id,
        recovery_point=copy.point or point.id,
        node_id=copy.node_id,
        hostname=point.hostname(copy.node_id),
        kind=copy.kind,
        source=copy.source,
        method="read-only" if copy.is_optional else copy.method,
        result=result.result,
        problem=service + result.problem if result.problem else "",
        limitation=result.limitation,
        is_rejected=result.is_rejected or None,
    )


def headline(verdicts: t.Sequence[CopyVerdict]) -> str:
    """Say how many copies are good, and how far each was tested."""
    if not verdicts:
        return "No data was tested"
    results = collections.Counter(verdict.result for verdict in verdicts)
    if all(verdict.result == "untested" and not verdict.problem for verdict in verdicts):
        return f"{len(verdicts)} {'copy' if len(verdicts) == 1 else 'copies'} of data would be tested"
    good = results["checked"] + results["restored"] + results["read"]
    counts = ", ".join(f"{results[result]} {text}" for result, text in _COUNTED.items() if results[result])
    return f"{good} of {len(verdicts)} copies of data good: {counts}"


def verdict_lines(verdicts: t.Sequence[CopyVerdict]) -> t.Iterator[str]:
    """Yield a line with a table row for each verdict. The rows omit the problems, which the run's errors have."""
    has_several_hosts = len({tested.host for tested in verdicts}) > 1
    for verdict in verdicts:
        row = {
            "NODE": say.node(verdict.hostname),
            "DATA": f"{verdict.kind} {verdict.source}{' (LIVE copy)' if verdict.method == 'live' else ''}",
            "RECOVERY POINT": verdict.recovery_point,
            "TESTED ON": verdict.host if has_several_hosts else "",
            "RESULT": verdict.outcome,
        }
        yield with_brief(str(verdict), row)


def records_of(
    verdicts: t.Iterable[CopyVerdict], now: float, archives: t.Iterable[tuple[str, Verified]] = ()
) -> list[VerificationRecord]:
    """Return the results to record, by swarm. Results that say nothing about the backup itself are omitted."""
    entries = collections.defaultdict(list)
    for cluster_id, entry in archives:
        entries[cluster_id].append(entry)
    # The worst result of a copy comes last, and replaces the others.
    for verdict in sorted(verdicts, key=lambda tested: _WORST_FIRST.index(tested.result), reverse=True):
        if verdict.result != "untested":
            result: t.Any = "restored" if verdict.result == "read" else verdict.result
            entry = Verified(
                verdict.node_id,
                verdict.hostname,
                verdict.kind,
                verdict.source,
                moment_text(now),
                verdict.recovery_point,
                result,
                is_only_read=verdict.result == "read" or None,
                is_rejected=verdict.is_rejected,
            )
            entries[verdict.cluster_id].append(entry)
    return [VerificationRecord(cluster_id, []).updated(own) for cluster_id, own in entries.items()]
