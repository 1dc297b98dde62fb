# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain an engine that has failed or would fail: Docker's message, the damage on disk, and the command that helps."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.host.journal import may_be_caused_by_swarm_state
from ....module_utils.results.info import CONTAINERD, StartProblem
from ....module_utils.results.repair import RepairResult
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Play
from ...framework.planning.swarms import api_host
from ...swarm.health.finding import Finding, Findings, clock_remedy
from ...swarm.repair.advice import REPAIR, remedy_for
from ...swarm.repair.choice import Diagnoses
from ...swarm.repair.diagnosing import diagnoses_in, has_wrong_clock, swarms_of_keys
from .archives import stored_archives
from .commands import UNLOCK, rejoin_command

CANNOT_START = "engine_cannot_start"
FAILED = "engine_failed"
UNRESPONSIVE = "engine_unresponsive"
#: With autolock, an engine that has crashed is locked after its restart.
_FAILING = ("daemon_down", "pending", "error", "unsettled", "locked")
#: Start problems that lie outside the state directory, so that a repair refuses until they are fixed.
_OF_HOST = ("configuration", "address")


def hosts_to_diagnose(play: Play) -> dict[str, str]:
    """Return the hosts that swarm_repair must diagnose, each with the swarm whose unlock keys it gets. Only managers get keys."""
    keys_of = swarms_of_keys(play)
    return {
        host: keys_of[host] for host, info in play.infos.items() if info.state_directory.exists and _is_suspect(info)
    }


def _is_suspect(info: HostInfo) -> bool:
    if info.hung_process:  # it has loaded its state, and the diagnosis would wait for it
        return False
    if info.state == "inactive":  # an engine ignores a state that lacks docker-state.json; leaving deletes the keys
        return info.state_directory.key in ("open", "sealed")
    return info.state in _FAILING or bool(info.facts.start_problems or info.state_directory.problems)


def described_state(info: HostInfo) -> str:
    """Return a host's state as a phrase, with Docker's error message unless a separate finding quotes that message."""
    error = info.facts.engine_error
    return say.text(t'{info.why}: "{say.quoted(error)}"') if info.state == "pending" and error else info.why


@dataclasses.dataclass(frozen=True)
class Troubles:
    """Explains why the engines of the play's hosts have failed or would fail, from swarm_info and the diagnoses of swarm_repair."""

    play: Play
    infos: HostInfos
    outcomes: t.Mapping[str, Outcome[RepairResult]] = dataclasses.field(default_factory=dict)  #: of swarm_repair

    @property
    def diagnoses(self) -> Diagnoses:
        return diagnoses_in(self.outcomes)

    def _diagnosis(self, host: str) -> RepairResult | None:
        return self.outcomes[host].value if host in self.outcomes else None

    def obstacle(self, host: str) -> str:
        """Return why a host's engine must not be started or restarted. Empty if no reason is known."""
        if host not in self.infos:
            return ""
        diagnosis = self._diagnosis(host)
        messages = [problem.message for problem in self._start_problems(host)]
        return say.join("; ", filter(None, [*messages, diagnosis.start_hazard if diagnosis else ""]))

    def to_fix(self, host: str) -> Finding | None:
        """Return the finding about a host's engine that must be fixed before any other remedy can work."""
        found = self.findings(host) if host in self.infos else ()
        return next((finding for finding in found if finding.id in (CANNOT_START, FAILED, UNRESPONSIVE)), None)

    def has_damaged_store(self, host: str) -> bool:
        diagnosis = self._diagnosis(host)
        return diagnosis is not None and diagnosis.has_damaged_store

    def findings(self, host: str) -> Findings:
        yield from self._other_data_root(host)
        info = self.infos[host]
        diagnosis = self._diagnosis(host)
        problems = self._start_problems(host)
        message = info.facts.engine_error
        is_quoted = not message or any(message in problem.message for problem in problems)
        state = info.why if is_quoted else say.text(t'{info.why}, and Docker says "{say.quoted(message)}"')
        if diagnosis and diagnosis.start_hazard:
            yield Finding(
                "start_would_lose_data", "error", diagnosis.start_hazard, host, remedy=self._keep_from_starting(host)
            )
        by_remedy: dict[str, list[str]] = {}
        for problem in problems:
            by_remedy.setdefault(problem.remedy, []).append(problem.message)
        for remedy, messages in by_remedy.items():
            has_failed = message or info.state in ("error", "inactive")
            what = say.text(t"{state}. Cause") if has_failed else "its engine would fail at the next start"
            what += ": " + say.join("; ", messages) + self._gap(host)
            yield Finding(CANNOT_START, "error", what, host, remedy=remedy)
        if info.hung_process:
            what = say.text(t"{info.why}. No task can start or stop there")
            yield Finding(UNRESPONSIVE, "error", what, host, remedy=self.restart_remedy(host))
            return
        is_reported = info.state == "error" or (message and info.state in ("daemon_down", "unsettled"))
        if not problems and (is_reported or (diagnosis and diagnosis.damage and info.state == "inactive")):
            what = say.text(t"{state}. No damage was found on disk{self._gap(host)}")
            yield Finding(FAILED, "error", what, host, remedy=self._remedy_without_damage(host))

    def restart_remedy(self, host: str) -> str:
        """Return the remedy for an engine that runs and does not answer. The first command restarts the process that hangs."""
        # Some packages make docker.service require containerd.service, and systemd would restart both.
        containerd = say.ad_hoc(host, "systemctl restart --job-mode=ignore-requirements containerd")
        engine = say.module(host, "swarm_engine", "state=restarted")
        if self.infos[host].hung_process == CONTAINERD:
            return say.text(t"Restart containerd, which leaves the containers running: {containerd}")
        if self.obstacle(host):
            return f"Fix {CANNOT_START} before you restart the engine"
        unlock = say.text(t". Then unlock it: {UNLOCK}") if self.infos[host].state_directory.key == "sealed" else ""
        return say.text(
            t"Restart the engine, which stops its containers: {engine}{unlock}. If it still hangs, restart containerd: {containerd}"
        )

    def _other_data_root(self, host: str) -> Findings:
        facts = self.infos[host].facts
        if facts.state != "inactive" or not facts.unused_states:
            return
        what = (
            f"its engine uses the data root {facts.engine.root_dir}, but there is swarm state in "
            f"{' and '.join(facts.unused_states)}"
        )
        remedy = say.text(
            t"If that state is obsolete, move it away. Otherwise correct data-root in daemon.json or on the command line "
            t"of dockerd, or remove a second installation of Docker. Then run: "
            t"{say.module(host, 'swarm_engine', 'state=restarted')}"
        )
        yield Finding("other_data_root", "error", what, host, remedy=remedy)

    def _repair_remedy(self, host: str) -> str:
        return remedy_for(host, self.infos, self.diagnoses, stored_archives(self.play))

    def _start_problems(self, host: str) -> list[StartProblem]:
        """Return why the engine of a host would not start.

        A diagnosis replaces what swarm_info found in the state directory: it sees more, and knows the remedy.
        """
        found = self.infos[host].facts.start_problems or []
        diagnosis = self._diagnosis(host)
        damage = [defect for defect in diagnosis.damage if defect.kind != "engine"] if diagnosis else []
        if diagnosis is None or not damage:
            return found
        of_host = [problem for problem in found if problem.kind in _OF_HOST]
        if diagnosis.obstacle == "host":  # the diagnosis has the remedy for a lost address, since a move would refuse
            of_host = [problem for problem in of_host if problem.kind != "address"]
        if has_wrong_clock(self.play, diagnosis) and any(defect.kind == "certificate" for defect in damage):
            remedy = clock_remedy(host)
        elif of_host:
            remedy = say.text(t"After the other remedy for {host}, run: {REPAIR}")
        else:
            remedy = self._repair_remedy(host)
        return [*of_host, *(StartProblem(defect.kind, defect.message, remedy) for defect in damage)]

    def _gap(self, host: str) -> str:
        cause = self.outcomes[host].cause if host in self.outcomes else ""
        return say.text(t" (the full diagnosis failed: {cause})") if cause else ""

    def _remedy_without_damage(self, host: str) -> str:
        info = self.infos[host]
        diagnosis = self._diagnosis(host)
        swarm_has_failed = info.state in ("error", "inactive") or may_be_caused_by_swarm_state(
            info.facts.engine_error or ""
        )
        if swarm_has_failed and diagnosis and diagnosis.damage:
            remedy = self._repair_remedy(host)
            if diagnosis.role == "manager" and api_host(self.infos, diagnosis.cluster_id):
                return say.text(
                    t"{remedy}. If it fails again, replace its state from the other managers: {rejoin_command(host)}"
                )
            return remedy
        state = "started" if info.state == "daemon_down" else "restarted"
        return say.text(t"Remove the cause, then run: {say.module(host, 'swarm_engine', say.text(t'state={state}'))}")

    def _keep_from_starting(self, host: str) -> str:
        remedy = f"Do not start or restart Docker, and do not reboot the host, until {CANNOT_START} is fixed"
        if self.infos[host].state != "daemon_down":  # stopping the socket would stop the engine
            return remedy
        stop = f"systemctl stop {self.play.for_host(host).shared.swarm_engine_service or 'docker'}.socket"
        return say.text(t"{remedy}. Any docker command starts the engine unless you run: {say.ad_hoc(host, stop)}")
