# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the task of a plan hands to the summary callback, instead of printing its lines itself."""

import collections
import dataclasses
import threading
import typing as t

from ....module_utils.encoding import Json, encode
from ....module_utils.message import Severity, severity_of
from ....module_utils.message_json import pack, unpack
from ..messages.render import RenderContext, render
from ..planning.decoding import decode
from ..planning.lines import Line, Row, brief_of
from ..planning.plan import NextStep, Plan, Play
from ..planning.swarms import hosts_of
from .plan_display import printable

#: Set by the summary callback. The processes of the tasks inherit it.
SUMMARY_IS_ACTIVE = threading.Event()
#: The key of a Digest in the result of the task.
DIGEST = "digest"


@dataclasses.dataclass
class Part:
    """A line of text, or a row of a table."""

    text: str = ""
    headings: list[str] = dataclasses.field(default_factory=list)
    cells: list[str] = dataclasses.field(default_factory=list)
    severity: Severity = Severity.INFO


@dataclasses.dataclass
class Digest:
    """`parts` are printed at once. The verdict, the problems and the next step end the run."""

    parts: list[Part] = dataclasses.field(default_factory=list)
    verdict: list[str] = dataclasses.field(default_factory=list)
    problems: list[Part] = dataclasses.field(default_factory=list)
    closing_warnings: list[Part] = dataclasses.field(default_factory=list)  #: see Plan
    next_step: NextStep | None = None
    #: The lines of the error with which the run fails. The summary callback takes them from the failed task instead.
    errors: list[str] = dataclasses.field(default_factory=list)
    step_errors: list[str] = dataclasses.field(default_factory=list)  #: those of a step, after which the run may go on
    awaits_confirmation: bool = False
    #: With -v, the plan or the report as one text, in which the problems have kept their places.
    full_lines: list[str] = dataclasses.field(default_factory=list)
    node_names: list[list[str]] = dataclasses.field(default_factory=list)  #: pairs of host name and inventory name
    swarms: list[str] = dataclasses.field(default_factory=list)  #: the cluster IDs of the hosts
    named_nodes: list[str] = dataclasses.field(default_factory=list)  #: the IDs of those with a host name of their own

    def packed(self, context: RenderContext) -> Json:
        """Return the digest as JSON, with complete commands."""
        return pack(encode(self), lambda message: render(message, context))

    @classmethod
    def unpacked(cls, packed: Json) -> Digest:
        return decode(cls, unpack(packed), DIGEST)

    def texts(self) -> list[str]:
        """Return all lines that are no row of a table."""
        parts = (*self.parts, *self.problems, *self.closing_warnings)
        return [*(part.text for part in parts), *self.verdict, *self.errors]

    def mark_as_intermediate(self, *, is_quiet: bool) -> None:
        """Print everything at once: the operation is only a step of another one, which has the verdict.

        Args:
            is_quiet: Whether to leave out its plan and its details. Its problems and its result remain.
        """
        if is_quiet:
            self.parts = [part for part in self.parts if part.severity is not Severity.INFO]
            self.verdict = [line for line in self.verdict if not line.startswith(" ")]
        self.parts += [Part("  " + line) for line in self.verdict]
        self.parts += [Part("  " + problem.text, severity=problem.severity) for problem in self.problems]
        self.verdict = []
        self.problems = []
        self.step_errors = self.errors
        self.errors = []
        self.next_step = None


def digest_of(plan: Plan, names: Digest, heading: str, *, is_verbose: bool) -> Digest:
    """Sort the lines of a plan or a report for the screen.

    The warnings of a report are kept for the end. Those of a plan stay in it, because they inform a decision.

    Args:
        names: The result of names_of().
        heading: The line above a plan; empty for a report.
    """
    digest = dataclasses.replace(names, node_names=list(names.node_names), parts=[], problems=[])
    digest.verdict = [printable(line) for line in plan.verdict]
    digest.closing_warnings = [Part(printable(line), severity=Severity.WARNING) for line in plan.closing_warnings]
    if step := plan.next_step:
        digest.next_step = NextStep(step.purpose, printable(step.command))
    if heading:
        digest.parts.append(Part(printable(heading)))
    if plan.intent and heading and printable(plan.intent) not in heading:
        digest.parts.append(Part("  " + printable(plan.intent)))
    if is_verbose:
        digest.full_lines = [*(part.text for part in digest.parts), *("  " + printable(line) for line in plan.lines)]
    is_report = not plan.intent and (plan.stats is not None or bool(plan.failures or plan.verdict))
    if is_report:
        digest.errors = [printable(line) for line in plan.failures]
    for line in plan.lines:
        if isinstance(line, Line):
            digest.node_names += [list(pair) for pair in line.node_names if all(pair)]
        items: t.Sequence[str | Row] = [line] if is_verbose else brief_of(line)
        for item in items:
            if not isinstance(item, str):
                digest.parts.append(Part(headings=list(item), cells=[printable(cell) for cell in item.values()]))
                continue
            severity = severity_of(line)
            if severity is Severity.INFO:
                severity = Severity.ERROR if is_report and item in plan.failures else severity_of(item)
            if is_report and severity is not Severity.INFO:
                digest.problems.append(Part(printable(item.strip()), severity=severity))
            else:
                digest.parts.append(Part("  " + printable(item), severity=severity))
    return digest


def names_of(play: Play) -> Digest:
    """Return a digest with only the names of the nodes, services and swarms that the hosts have reported."""
    infos = play.infos if play.has_result("info") else {}
    nodes = {node.id: node for info in infos.values() for node in info.nodes}
    hosts = hosts_of(infos, nodes.values())
    pairs = [[info.hostname, host] for host, info in infos.items()]
    # A node without a host makes its host name ambiguous, unless it is gone or a host of that name is replacing it.
    newcomers = {info.hostname for info in infos.values() if info.node_id not in nodes}
    for node in nodes.values():
        if node.id in hosts or (node.state == "ready" and node.hostname not in newcomers):
            pairs.append([node.hostname, hosts.get(node.id, "")])
    swarms = {info.cluster_id for info in infos.values() if info.cluster_id}
    hostnames = collections.Counter(node.hostname for node in nodes.values())
    named = [node.id for node in nodes.values() if hostnames[node.hostname] == 1]
    return Digest(node_names=pairs, swarms=sorted(swarms), named_nodes=named)
