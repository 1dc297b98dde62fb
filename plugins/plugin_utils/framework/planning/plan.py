# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input (Play) and output (Plan) of a planner. Each folder of operations/ has one."""

import copy
import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.encoding import Json, encode
from ....module_utils.errors import Refused, SwarmError
from ..settings.swarm_settings import PlaySettings, SwarmSettings
from .decoding import BadResult, decode
from .host_info import HostInfo, HostInfos
from .options.swarm import SwarmOptions
from .outcome import Outcome

#: The registered result of a task on one host, before it is parsed.
RawResult = t.Mapping[str, t.Any]

#: Stands in for the result of a host that registered none.
NO_ANSWER: RawResult = {"unreachable": True}
#: Stands in for the result of a host that is not part of the run.
LEFT_OUT: RawResult = {"failed": True, "msg": "it is excluded from this run, for example by --limit"}


class MissingInput(SwarmError):
    """No host has registered a result that a phase requires."""

    def __init__(self, attempted: str, names: t.Sequence[str]) -> None:
        remedy = "Run the role from its first task, and skip none by tags. If you did, report this as a defect"
        super().__init__(attempted, f"no task has registered {', '.join(names)}", remedy)


class UndeclaredInput(SwarmError):
    """A phase reads a result that is not among its inputs."""

    def __init__(self, name: str) -> None:
        super().__init__(f"read the result {name}", "the phase does not declare it", "Report this as a defect")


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
    """The input of a planner. Planners read options, results and variables through the methods, which parse them.

    A planner of several swarms reads options only from for_hosts() and for_host(). Those of the whole play tell no more
    than whether any host changes a default.
    """

    hosts: t.Sequence[str]  #: in inventory order
    groups: t.Mapping[str, t.Sequence[str]]  #: the inventory's groups, including hosts outside the play
    #: The role's variables without its prefix (backup_hosts is hosts), and the site's variables with their full names.
    options: t.Mapping[str, t.Any]
    #: Registered results by short name (__backup_info is info) and host, without the hosts that skipped the task.
    task_results: t.Mapping[str, t.Mapping[str, RawResult]]
    variables: t.Mapping[str, t.Mapping[str, t.Any]]  #: for each host, the HostVariables that the inventory sets
    check: bool = False  #: check mode
    now: float = 0.0  #: seconds since 1970
    #: The results that are not given, but may be read as skipped. Reading any other is an error. None allows all.
    ignored: t.Collection[str] | None = None
    delegates: t.Sequence[str] = ()  #: those of the hosts that run no tasks, and are reached by delegation
    #: Those of the hosts that had left the play before the role began. They are unreachable, and have failed no step.
    dropped: t.Sequence[str] = ()
    escrow_refusal: Refused | None = None  #: why the escrow cannot take a new key, although it can be read
    command: str = ""  #: repeats this run; empty if that would show a secret
    is_verbose: bool = False  #: whether the run has -v
    is_step: bool = False  #: whether the operation is a step of another one, whose command the user has typed
    settings: PlaySettings | None = None  #: those of each host; without them, all hosts have `options`
    chosen: SwarmSettings | None = None  #: where `options` come from

    def __post_init__(self) -> None:
        self._outcomes: dict[tuple[str, type], dict[str, Outcome[t.Any]]] = {}
        self._host_infos: dict[str, HostInfos] = {}
        self._options: dict[type, t.Any] = {}

    def register(self, name: str, results: t.Mapping[str, RawResult]) -> None:
        """Add or replace the results of a task, by host."""
        self.task_results = {**self.task_results, name: results}
        self._outcomes.clear()
        self._host_infos.pop(name, None)

    def for_hosts(self, hosts: t.Iterable[str | None], actor: str | None = None) -> Play:
        """Return the play with the settings of the swarm that has these hosts. What `actor` sets itself comes first."""
        if self.settings is None:
            return self
        own = copy.copy(self)  # shares the parsed results
        own.chosen = self.settings.of(filter(None, hosts), actor or "")
        own.options = self.settings.options(own.chosen)
        own.escrow_refusal = own.chosen.escrow_refusal
        if own.options != self.options:
            own._options = {}
        return own

    def for_host(self, host: str) -> Play:
        """Return the play with the settings of one host."""
        return self.for_hosts([host])

    def adopt_settings(self, hosts: t.Iterable[str | None], *, must_agree: bool) -> Play:
        """Return the play with the settings of these hosts' swarm, and make their later steps use the same settings.

        Raises Refused if a setting is invalid. If the hosts disagree, it does so only with `must_agree`, and else warns.
        """
        own = self.for_hosts(hosts)
        if own.settings and own.chosen:
            own.settings.adopt(own.chosen, must_agree=must_agree)
        return own

    def require_agreement(self, *prefixes: str) -> None:
        """Raise Refused if the hosts disagree on a variable whose name has one of these beginnings."""
        if self.settings and self.chosen:
            self.settings.require_agreement(self.chosen, prefixes)

    def is_set(self, name: str) -> bool:
        """Whether a shared variable has a value. The phase need not declare it, and it may be in a closed vault."""
        return bool(
            self.options.get(name) or (self.settings and self.chosen and self.settings.is_set(self.chosen, name))
        )

    @property
    def shared(self) -> SwarmOptions:
        """The variables that all operations share."""
        return self.options_for(SwarmOptions)

    def options_for[T](self, kind: type[T]) -> T:
        """Return the variables of the running role. Those that it does not have keep their defaults."""
        if kind not in self._options:
            self._options[kind] = decode(kind, self.options)
        return t.cast(T, self._options[kind])

    def inventory(self, host: str) -> HostVariables:
        """Return what the inventory sets for a host."""
        return HostVariables(**self.variables.get(host, {}))

    def has_result(self, name: str) -> bool:
        """Whether this phase was given a registered result, even if every host skipped its task."""
        return name in self.task_results

    def _results(self, name: str) -> t.Mapping[str, RawResult]:
        if name not in self.task_results and self.ignored is not None and name not in self.ignored:
            raise UndeclaredInput(name)
        return self.task_results.get(name, {})

    def outcomes[T](self, name: str, kind: type[T]) -> t.Mapping[str, Outcome[T]]:
        """Return a registered result for each host that did not skip the task."""
        if (name, kind) not in self._outcomes:
            self._outcomes[name, kind] = {
                host: Outcome(kind, registered, f"{host}.{name}")
                for host, registered in self._results(name).items()
                if host not in self.dropped
            }
        return self._outcomes[name, kind]

    def outcome[T](self, name: str, kind: type[T], host: str | None = None) -> Outcome[T]:
        """Return the result on one host, or that of a task with run_once. It is skipped if none is registered."""
        registered = self._results(name)
        for candidate in registered if host is None else [host]:
            if registered.get(candidate, NO_ANSWER) != NO_ANSWER:
                return self.outcomes(name, kind)[candidate]
        return Outcome(kind, {}, name)

    def required[T](self, name: str, kind: type[T]) -> T:
        """Return the result of a task with run_once that must have run, such as an earlier plan. Raises BadResult."""
        outcome = self.outcome(name, kind)
        return outcome.value or outcome.read_as(kind)

    def with_infos(self, raw: t.Mapping[str, t.Any]) -> Play:
        """Return a copy of the play in which these hosts have another first result of swarm_info."""
        return dataclasses.replace(
            self, task_results={**self.task_results, "info": {**self.task_results["info"], **raw}}
        )

    def host_infos(self, name: str) -> HostInfos:
        """Return a registered result of swarm_info for each host that did not skip the task."""
        if name not in self._host_infos:
            self._host_infos[name] = {
                host: HostInfo(raw, self._aliases_of(host), path=f"{host}.{name}")
                for host, raw in self._results(name).items()
            }
        return self._host_infos[name]

    def _aliases_of(self, host: str) -> list[str]:
        """Return the names and addresses by which a swarm may know a host."""
        return [str(alias) for alias in (host, self.inventory(host).ansible_host, self.address_of(host)) if alias]

    @property
    def infos(self) -> HostInfos:
        """The first result of swarm_info on each host. Raises BadResult if this phase was not given it."""
        if not self.has_result("info"):
            raise BadResult("info", "the result was not passed to this phase")
        return self.host_infos("info")

    @property
    def needs_confirmation(self) -> bool:
        """Whether the running role must stop at a plan with an intent."""
        return not self.check and not self.options.get("confirmed", True)

    def lacks_confirmation(self, hosts: t.Iterable[str | None]) -> bool:
        """Whether the run goes on because it is confirmed for another swarm, but not for the one with these hosts."""
        return not self.needs_confirmation and self.for_hosts(hosts).needs_confirmation

    @property
    def has_escrow(self) -> bool:
        """Whether the site has an escrow for its unlock keys."""
        return bool(self.shared.swarm_escrow_file or self.shared.swarm_escrow_program)

    def address_of(self, host: str) -> str:
        """Return a host's advertise address from the inventory, or an empty string."""
        return str(self.inventory(host).swarm_advertise_address or "")

    def members(self, group: str) -> list[str]:
        """Return the play's hosts in the group that a variable such as swarm_managers_group names, in group order."""
        return [host for host in self.groups.get(self.options[group], ()) if host in self.hosts]

    def latest(self, group: str) -> dict[str, HostInfo]:
        """Return the newest swarm_info result of each inventory host in the group that a variable such as swarm_managers_group names."""
        newest = dict(self.infos)
        if self.has_result("later"):
            newest.update(self.host_infos("later"))
        hosts = self.groups.get(self.options[group], ())
        if group == "swarm_workers_group":  # a host in both groups is a manager
            managers = set(self.groups.get(self.options["swarm_managers_group"], ()))
            hosts = [host for host in hosts if host not in managers]
        return {host: newest[host] if host in newest else HostInfo(LEFT_OUT, self._aliases_of(host)) for host in hosts}

    def everybody(self) -> dict[str, HostInfo]:
        """Return the newest result of swarm_info for all managers and workers of the inventory."""
        return {**self.latest("swarm_workers_group"), **self.latest("swarm_managers_group")}


@dataclasses.dataclass(frozen=True)
class NextStep:
    """What the operator usually does after a run."""

    purpose: str  #: a phrase in the infinitive
    command: str

    def __str__(self) -> str:
        separator = "\n" if "\n" in self.command else " "
        return say.text(t"To {self.purpose}:{separator}{self.command}")


CHECK_HEALTH = NextStep("check the swarm", say.playbook("health"))
LIST_BACKUPS = NextStep("see all backups", say.playbook("list_backups"))


@dataclasses.dataclass(kw_only=True)
class Plan:
    """The decision of one phase. The fields that a subclass adds become keys of the registered result."""

    STATS_NAME: t.ClassVar[str] = ""  #: replaces OPERATION in the name of the statistics

    lines: list[str] = dataclasses.field(default_factory=list)  #: the report that the operator reads
    steps: Json = dataclasses.field(default_factory=dict)  #: the next step of each host that has one
    intent: str = ""  #: one sentence on what will be done, for the operator to confirm
    pinned: Json = dataclasses.field(default_factory=dict)  #: what a later run must set to get this plan
    failures: list[str] = dataclasses.field(default_factory=list)  #: why the run fails, shown below the lines
    #: Published to workflows as quorate_OPERATION. Ansible drops the statistics of a failed task, so a plan with
    #: statistics never fails itself: the role's next task fails on the failures in its result.
    stats: t.Any = None
    #: The result, with which the run ends. As a step of another operation, it prints only the lines that are not indented.
    verdict: list[str] = dataclasses.field(default_factory=list)
    #: What the operator must still do. These follow the verdict of the whole run, also if this is only one of its steps.
    closing_warnings: list[str] = dataclasses.field(default_factory=list)
    next_step: NextStep | None = None  #: printed last if the run succeeds
    decided_at: float = 0.0  #: set in the registered result, in seconds since 1970

    def result_fields(self) -> Json:
        """Return the fields of the subclass as JSON."""
        common = {field.name for field in dataclasses.fields(Plan)}
        return {key: value for key, value in encode(self).items() if key not in common}
