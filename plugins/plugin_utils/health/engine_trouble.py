# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain an engine that has failed or would fail: Docker's message, the damage on disk, and the command that helps."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.results.info import StartProblem
from ansible_collections.quorate.swarm.plugins.module_utils.results.repair import RepairResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.finding import (
    Finding,
    Findings,
    clock_remedy,
    module_command,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.host_info import HostInfo, HostInfos
from ansible_collections.quorate.swarm.plugins.plugin_utils.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair.advice import REPAIR, remedy_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair.choice import Diagnoses
from ansible_collections.quorate.swarm.plugins.plugin_utils.repair.diagnosing import (
    diagnoses_in,
    has_wrong_clock,
    swarms_of_keys,
)

CANNOT_START, FAILED = "engine_cannot_start", "engine_failed"
_FAILING = ("daemon_down", "pending", "error", "unsettled")
#: Start problems that lie outside the state directory, so that a repair refuses until they are fixed.
_OF_HOST = ("configuration", "address")
#: A crash with another message has nothing to do with the swarm state.
_OF_SWARM = re.compile(r"^panic|^fatal error|cluster|swarm")


def hosts_to_diagnose(play: Play) -> dict[str, str]:
    """Return the hosts for swarm_repair, each with the swarm whose unlock keys it gets. Only managers get any."""
    keys_of = swarms_of_keys(play)
    return {
        host: keys_of[host] for host, info in play.infos.items() if info.state_directory.exists and _is_suspect(info)
    }


def _is_suspect(info: HostInfo) -> bool:
    if info.state == "inactive":  # an engine ignores a state that lacks docker-state.json; leaving deletes the keys
        return info.state_directory.key in ("open", "sealed")
    return info.state in _FAILING or bool(info.facts.start_problems or info.state_directory.problems)


def described_state(info: HostInfo) -> str:
    """Return a host's state as a phrase, with Docker's message unless a finding of its own quotes that."""
    return (
        f'{info.why}: "{info.facts.engine_error}"' if info.state == "pending" and info.facts.engine_error else info.why
    )


@dataclasses.dataclass(frozen=True)
class Troubles:
    """What is known about the engines of all hosts of the play."""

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
        return "; ".join(filter(None, [*messages, diagnosis.start_hazard if diagnosis else ""]))

    def to_fix(self, host: str) -> Finding | None:
        """Return the finding about a host's engine that must be fixed before any other remedy can work."""
        found = self.findings(host) if host in self.infos else ()
        return next((finding for finding in found if finding.id in (CANNOT_START, FAILED)), None)

    def findings(self, host: str) -> Findings:
        info, diagnosis, problems = self.infos[host], self._diagnosis(host), self._start_problems(host)
        message = info.facts.engine_error
        state = f'{info.why}, and Docker says "{message}"' if message else info.why
        if diagnosis and diagnosis.start_hazard:
            yield Finding(
                "start_would_lose_data", "error", diagnosis.start_hazard, host, remedy=self._keep_from_starting(host)
            )
        by_remedy: dict[str, list[str]] = {}
        for problem in problems:
            by_remedy.setdefault(problem.remedy, []).append(problem.message)
        for remedy, messages in by_remedy.items():
            has_failed = message or info.state in ("error", "inactive")
            what = f"{state}. Cause" if has_failed else "its engine would fail at the next start"
            yield Finding(CANNOT_START, "error", f"{what}: {'; '.join(messages)}{self._gap(host)}", host, remedy=remedy)
        is_reported = info.state == "error" or (message and info.state in ("daemon_down", "unsettled"))
        if not problems and (is_reported or (diagnosis and diagnosis.damage and info.state == "inactive")):
            what = f"{state}. No damage was found on disk{self._gap(host)}"
            yield Finding(FAILED, "error", what, host, remedy=self._remedy_without_damage(host))

    def _start_problems(self, host: str) -> list[StartProblem]:
        """A diagnosis replaces what swarm_info found in the state directory: it sees more, and knows the remedy."""
        found, diagnosis = self.infos[host].facts.start_problems or [], self._diagnosis(host)
        damage = [each for each in diagnosis.damage if each.kind != "engine"] if diagnosis else []
        if diagnosis is None or not damage:
            return found
        of_host = [problem for problem in found if problem.kind in _OF_HOST]
        if diagnosis.obstacle == "host":  # the diagnosis has the remedy for a lost address, since a move would refuse
            of_host = [problem for problem in of_host if problem.kind != "address"]
        if has_wrong_clock(self.play, diagnosis) and any(each.kind == "certificate" for each in damage):
            remedy = clock_remedy(host)
        elif of_host:
            remedy = f"After the other remedy for {host}, run: {REPAIR}"
        else:
            remedy = remedy_for(host, self.infos, self.diagnoses)
        return [*of_host, *(StartProblem(each.kind, each.message, remedy) for each in damage)]

    def _gap(self, host: str) -> str:
        cause = self.outcomes[host].cause if host in self.outcomes else ""
        return f" (the full diagnosis failed: {cause})" if cause else ""

    def _remedy_without_damage(self, host: str) -> str:
        info, diagnosis = self.infos[host], self._diagnosis(host)
        is_of_swarm = info.state in ("error", "inactive") or _OF_SWARM.search(info.facts.engine_error or "")
        if is_of_swarm and diagnosis and diagnosis.damage:
            return remedy_for(host, self.infos, self.diagnoses)
        state = "started" if info.state == "daemon_down" else "restarted"
        return f"Remove the cause, then run: {module_command(host, 'swarm_engine', f'state={state}')}"

    def _keep_from_starting(self, host: str) -> str:
        remedy = f"Do not start or restart Docker, and do not reboot the host, until {CANNOT_START} is fixed"
        if self.infos[host].state != "daemon_down":  # stopping the socket would stop the engine
            return remedy
        stop = f"systemctl stop {self.play.site.swarm_engine_service or 'docker'}.socket"
        return f"{remedy}. Any docker command starts the engine unless you run: ansible {host} --become -a '{stop}'"
