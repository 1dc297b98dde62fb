# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan is made from, and what it says. The plans themselves are in the folder plans, one file an operation."""

from __future__ import annotations

import dataclasses
import functools
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.address import host_of
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.plugin_utils.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.host_info import HostInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.options.swarm import SwarmOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.outcome import Outcome

T = t.TypeVar("T")
Json = t.Dict[str, t.Any]
Info = t.Mapping[str, t.Any]


class Answer(t.Dict[str, t.Any], HostInfo):
    """What a task has returned on a host, with what plans ask of it. Most of that is for results of swarm_info."""

    def __init__(self, raw: t.Any = (), *, partial: bool = True, **more: t.Any) -> None:
        dict.__init__(self, raw, **more)
        HostInfo.__init__(self, self, partial=partial)

    @property
    def words(self) -> frozenset[str]:
        return self.aliases

    @words.setter
    def words(self, aliases: frozenset[str]) -> None:
        self.aliases = aliases

    @property
    def state(self) -> str:
        """What the host is in its swarm: a state of swarm_info, else C(unreachable) or C(failed)."""
        return "unreachable" if self.get("unreachable") else self.get("state") or "failed"

    @property
    def is_silent(self) -> bool:
        """Whether the host says nothing of its swarm."""
        return self.state in ("unreachable", "failed")

    @property
    def node(self) -> Info:
        """What the engine says of its own node."""
        return self.get("node") or {}

    @property
    def disk(self) -> Info:
        """What the state directory says."""
        return self.get("state_directory") or {}

    @property
    def cluster_id(self) -> str:
        """The ID of its swarm: from the engine, else from the certificate on its disk; empty when it has neither."""
        return (self.get("cluster") or {}).get("id") or self.disk.get("cluster_id") or ""

    @property
    def node_id(self) -> str:
        """The ID of its node, likewise."""
        return self.node.get("id") or self.disk.get("node_id") or ""

    @property
    def own_addresses(self) -> set[str]:
        """The addresses of its interfaces; where nobody has asked for them, the one that its engine names."""
        known = self.get("addresses")
        return {self.node.get("address") or ""} if known is None else {entry["address"] for entry in known}

    @functools.cached_property
    def nodes(self) -> list[Node]:
        """The nodes of its swarm; none where it sees no quorum."""
        return [Node.from_facts(entry) for entry in self.get("nodes") or ()]

    @property
    def raft_address(self) -> str:
        """The address and port by which the managers know it; empty where it is none, or sees no quorum."""
        return next((node.manager.address for node in self.nodes if node.manager and node.id == self.node_id), "")

    @property
    def known_managers(self) -> dict[str, str]:
        """The managers that its engine knows, with or without a quorum: the address of each, by its node ID."""
        return {entry["id"]: host_of(entry["address"]) for entry in self.node.get("remote_managers") or ()}

    @property
    def unstartable(self) -> str:
        """Why its engine would not start again, and what to do; empty when no reason is known."""
        return ". ".join(f"{each['message']}. {each['remedy']}" for each in self.get("start_problems") or ())

    @property
    def why(self) -> str:
        """Why the host is not a manager that an operation can take, in words."""
        return {
            "unreachable": "the host cannot be reached",
            "daemon_down": "its engine is down",
            "locked": "it is locked (autolock)",
            "quorum_lost": "the quorum is lost",
            "unsettled": "its swarm gave no decisive answer",
            "pending": "it is still joining",
            "error": "its swarm is in state error",
            "worker": "it is a worker",
            "manager": "it is a manager",
            "inactive": "it is in no swarm",
            "absent": "it is not a manager of this play",
            "failed": f"its state could not be read ({self.get('msg') or 'no answer'})",
        }.get(self.state, self.state)

    @property
    def cause(self) -> str:
        """Why the task has failed, without a full stop; empty when it has not. Of a loop, why its first item has."""
        if not self.get("failed") and not self.get("unreachable"):
            return ""
        items = [item for item in self.get("results") or () if item.get("failed")]
        return str((items or [self])[0].get("msg") or "the host did not answer").rstrip(". ")


Answers = t.Mapping[str, Answer]


def part(facts: Info, *names: str) -> Json:
    """Some of the facts; None for those that are not there."""
    return {name: facts.get(name) for name in names}


#: What stands for the answer of a host that has given none.
NO_ANSWER: Info = {"unreachable": True}
#: What stands for that of a host which the run leaves out.
LEFT_OUT: Info = {"failed": True, "msg": "this run leaves it out, by --limit for instance"}


@dataclasses.dataclass(frozen=True)
class HostVariables:
    """The inventory variables of a host that planners read. No specification checks them, so they have any type."""

    ansible_host: object = None
    health_reboot_command: object = None
    swarm_advertise_address: object = None
    swarm_availability: object = None
    swarm_data_path_address: object = None
    swarm_labels: object = None
    swarm_listen_address: object = None
    swarm_zone: object = None


@dataclasses.dataclass
class Play:
    """The hosts of a play, what they have said, and what the operator wants."""

    hosts: t.Sequence[str]  #: of the play, in the order of the inventory
    groups: t.Mapping[str, t.Sequence[str]]  #: of the inventory, also with hosts that this play leaves out
    #: Those of the operation, typed and without its name (backup_hosts is hosts), and those of the site, with their full names.
    options: Info
    #: For each registered result, without the name of the operation or "swarm" (__backup_info is info), what each host has
    #: answered that had the task. One that did not answer has NO_ANSWER.
    said: t.Mapping[str, Answers]
    variables: t.Mapping[str, Info]  #: for each host, those that the inventory gives it and a plan may need
    check: bool = False  #: whether nothing should be changed
    now: float = 0.0  #: seconds since 1970
    partial: bool = False  #: whether results may lack fields, because they were written by hand

    def __post_init__(self) -> None:
        self._outcomes: dict[tuple[str, type], dict[str, Outcome[t.Any]]] = {}
        self._options: dict[type, t.Any] = {}
        self.said = {
            name: {host: self._answer(host, answer) for host, answer in answers.items()}
            for name, answers in self.said.items()
        }

    def _answer(self, host: str, said: Info) -> Answer:
        answer = Answer(said, partial=self.partial)
        words = (host, self.variables.get(host, {}).get("ansible_host"), self.address_of(host))
        answer.words = frozenset(str(word) for word in words if word)
        return answer

    @property
    def site(self) -> SwarmOptions:
        """The variables that all operations share."""
        return self.options_for(SwarmOptions)

    def options_for(self, kind: type[T]) -> T:
        """Return the variables of the running role. Those that it does not have keep their defaults."""
        if kind not in self._options:
            self._options[kind] = decode(kind, self.options, partial=self.partial)
        return t.cast(T, self._options[kind])

    def inventory(self, host: str) -> HostVariables:
        """Return what the inventory sets for a host."""
        return HostVariables(**self.variables.get(host, {}))

    def has_result(self, name: str) -> bool:
        """Whether this phase was given a registered result, even if every host skipped its task."""
        return name in self.said

    def outcomes(self, name: str, kind: type[T]) -> t.Mapping[str, Outcome[T]]:
        """Return a registered result for each host that did not skip the task."""
        if (name, kind) not in self._outcomes:
            self._outcomes[name, kind] = {
                host: Outcome(kind, registered, f"{host}.{name}", partial=self.partial)
                for host, registered in self.said.get(name, {}).items()
            }
        return self._outcomes[name, kind]

    def outcome(self, name: str, kind: type[T], host: str | None = None) -> Outcome[T]:
        """Return the result on one host, or that of a task with C(run_once). It is C(skipped) if none is registered."""
        registered = self.said.get(name, {})
        for candidate in registered if host is None else [host]:
            if registered.get(candidate, NO_ANSWER) != NO_ANSWER:
                return self.outcomes(name, kind)[candidate]
        return Outcome(kind, {}, name, partial=self.partial)

    def required(self, name: str, kind: type[T]) -> T:
        """Return the result of a task with C(run_once) that must have run, such as an earlier plan. Raises BadResult."""
        outcome = self.outcome(name, kind)
        return outcome.value or outcome.read_as(kind)

    def with_infos(self, raw: t.Mapping[str, t.Any]) -> Play:
        """Return a copy of the play in which these hosts have another first result of swarm_info."""
        return dataclasses.replace(self, said={**self.said, "info": {**self.said["info"], **raw}})

    def host_infos(self, name: str) -> Answers:
        """Return a registered result of swarm_info for each host that did not skip the task."""
        return self.said.get(name, {})

    @property
    def infos(self) -> Answers:
        """What the hosts have said first of their swarm."""
        return self.said["info"]

    @property
    def has_escrow(self) -> bool:
        """Whether the site keeps its unlock keys."""
        return bool(self.options["swarm_escrow_file"] or self.options["swarm_escrow_program"])

    def address_of(self, host: str) -> str:
        """The address in its swarm that the inventory gives a host; empty when it gives none."""
        return str(self.variables.get(host, {}).get("swarm_advertise_address") or "")

    def members(self, group: str) -> list[str]:
        """The hosts of the play in a group that an option names, such as C(swarm_managers_group); in their order there."""
        return [host for host in self.groups.get(self.options[group], ()) if host in self.hosts]

    def result(self, name: str) -> Answer:
        """The result of a task with C(run_once), which is the same for all hosts; empty when it was skipped."""
        return next((answer for answer in self.said.get(name, {}).values() if answer != NO_ANSWER), Answer())

    def latest(self, group: str) -> dict[str, Answer]:
        """What swarm_info has returned last on each host of such a group (C(later), else C(info)), left out or not."""
        last = {**self.infos, **self.said.get("later", {})}
        hosts = self.groups.get(self.options[group], ())
        return {host: last[host] if host in last else self._answer(host, LEFT_OUT) for host in hosts}

    def everybody(self) -> dict[str, Answer]:
        """What all managers and workers of the inventory have said last."""
        return {**self.latest("swarm_workers_group"), **self.latest("swarm_managers_group")}


@dataclasses.dataclass(kw_only=True)
class Plan:
    """The decision of one phase. The fields that a subclass adds become keys of the registered result."""

    lines: list[str] = dataclasses.field(default_factory=list)  #: what was seen, what is next, and why, for people
    steps: Json = dataclasses.field(default_factory=dict)  #: what each host does that does something
    facts: Json = dataclasses.field(default_factory=dict)  #: what else the next tasks need, in the registered result
    intent: str = ""  #: what will be done, in a sentence, where the operator has to confirm it
    so_far: str = "Checked, and nothing changed."  #: what was done before that
    failures: list[str] = dataclasses.field(default_factory=list)  #: why the run fails, shown below the lines
    #: What a workflow gets, as quorate_OPERATION. Ansible drops the statistics of a task that fails: so a plan with statistics
    #: does not fail by itself, and the next task of its role does, by the failures in the result.
    stats: t.Any = None
    decided_at: float = 0.0  #: set in the registered result, in seconds since 1970

    def result_fields(self) -> Json:
        """Return the fields of the subclass as JSON."""
        common = {field.name for field in dataclasses.fields(Plan)}
        return {**self.facts, **{key: value for key, value in encode(self).items() if key not in common}}


def confirm(play: Play) -> Plan:
    """Ask for what the first phase has decided, now that the tasks after it have checked whether it can be done."""
    return Plan(intent=play.result("plan")["intent"])
