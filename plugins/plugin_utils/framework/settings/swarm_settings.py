# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives the settings of a swarm from those of its hosts, and finds where they disagree. Pure."""

import dataclasses
import functools
import typing as t

from ....module_utils.encoding import Json
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.parsing.destinations import location_keys, parse_destination
from .host_settings import HostSettings
from .resolver import WITH_SECRETS

#: These describe a host, and never apply to another.
_OF_MACHINE = frozenset(
    "swarm_backup_directory swarm_engine_service swarm_interface swarm_state_directory swarm_unrelated_variables".split()
)
#: The settings in which the hosts of one swarm may differ. roles/swarm/README.md lists them too.
PER_HOST = _OF_MACHINE.union(
    "backup_keep backup_settle_timeout backup_data_full_copy backup_data_pause_limit backup_data_reread_days "
    "backup_data_time_limit health_ask_timeout health_backup_level health_reboot_command maintain_engine_version "
    "maintain_handlers maintain_packages maintain_reboot maintain_tasks swarm_dead_man_timeout swarm_metrics_directory "
    "swarm_metrics_host swarm_persistent_paths swarm_prune_all_series swarm_wait_timeout unlock_restart_if_stuck".split()
)
#: A value of one of these that no swarm has shows that the inventory expects another swarm.
_OF_ONE_SWARM = ("swarm_heartbeat_url", "swarm_data_repository", "swarm_escrow_file", "backup_cluster_id")
_RESTORING = frozenset({"bring_back", "replay", "restore", "restore_data"})
_CHANGING_KEYS = frozenset({"bootstrap", "renew_trust", "restore", "rotate_unlock_key"})
#: These say which recovery point a task with run_once reads.
POINT_SOURCE = (
    "swarm_archive_cluster_id",
    "swarm_data_from",
    "swarm_data_repository",
    "swarm_data_use_copy",
    "swarm_recovery_point",
)
#: If hosts disagree, a backup takes the data that any of them selects ...
_SELECTING = frozenset("swarm_data_images swarm_data_select".split())
#: ... and leaves out only what is in all of these lists.
_EXCLUDING = frozenset("backup_data_give_up swarm_data_exclude swarm_disposable_volumes swarm_shared_volumes".split())


def _decisive(operation: str) -> tuple[str, ...]:
    """Return the beginnings of the variables that decide what an operation changes. A difference in others is a warning."""
    names = [f"{operation}_", "swarm_managers_group", "swarm_workers_group"]
    if operation not in ("renew_trust", "rotate_unlock_key"):  # all others can move tasks
        names += ["swarm_allow_empty_volumes", "swarm_disposable_volumes", "swarm_shared_volumes"]
    if operation in ("bootstrap", "maintain"):
        names += ["swarm_accepted_findings", "swarm_zone_label"]
    if operation in _CHANGING_KEYS:
        names += ["swarm_escrow_"]
    if operation in _RESTORING:
        names += [
            *POINT_SOURCE,
            "swarm_archive",
            "swarm_data_keep_content",
            "swarm_data_points",
            "swarm_data_services",
            "swarm_data_take_backup",
            "swarm_rerun_jobs",
        ]
    return tuple(names)


def _compared(name: str, value: t.Any) -> t.Any:
    """Return the part of a value on which hosts must agree. Each may have its own credentials for the repository."""
    if name != "swarm_data_repository" or not value:
        return value
    try:
        given = parse_destination(value, f"use {name}")
    except Refused:  # the step that opens it says why
        return value
    parts = {**given.get("environment", {}), **given}
    return {key: part for key, part in parts.items() if key in location_keys(given) or key.startswith("keep_")}


@dataclasses.dataclass(frozen=True, repr=False)
class SwarmSettings:
    """The settings that apply to some hosts together.

    The first host that changes a default decides. A worker that does not set a variable follows the managers.
    """

    hosts: t.Mapping[str, HostSettings]  #: in the order of the play, but managers first
    actor: str = ""  #: a host whose own values come first, because it carries out the step

    @functools.cached_property
    def _owners(self) -> dict[str, str]:
        """The host that gives each variable its value."""
        first = next(iter(self.hosts))
        owners = dict.fromkeys(self.hosts[first].values, first)
        for host in reversed(list(self.hosts)):
            owners.update(dict.fromkeys(self.hosts[host].custom, host))
        if self.actor in self.hosts:
            owners.update(dict.fromkeys(self.hosts[self.actor].stated, self.actor))
        return owners

    @functools.cached_property
    def values(self) -> Json:
        values = {name: self.hosts[owner].values[name] for name, owner in self._owners.items()}
        for own in self.hosts.values():
            for name in own.stated & _SELECTING:
                values[name] = [*values[name], *(item for item in own.values[name] if item not in values[name])]
            for name in own.stated & _EXCLUDING:
                values[name] = [item for item in values[name] if item in own.values[name]]
            if "swarm_data_bind_mounts" in own.stated and own.values["swarm_data_bind_mounts"]:
                values["swarm_data_bind_mounts"] = True
            if "swarm_data_services" in own.custom:
                values["swarm_data_services"] = {**own.values["swarm_data_services"], **values["swarm_data_services"]}
        return values

    @property
    def escrow_refusal(self) -> Refused | None:
        return self.hosts[self._owners["swarm_escrow_file"]].escrow_refusal

    @property
    def errors(self) -> dict[str, str]:
        """The error message for each variable that cannot be used, by name.

        A host other than the first may lack what a template needs, and then follows the others. That is not safe if its
        value might select data, or ask for encryption.
        """
        errors: dict[str, str] = {}
        for number, (host, own) in enumerate(self.hosts.items()):
            for name, error in own.errors.items():
                has_substitute = name != "swarm_copies" and any(name in other.stated for other in self.hosts.values())
                selects = name in (*_SELECTING, "swarm_data_bind_mounts", "swarm_data_services")
                if number == 0 or selects or (own.is_manager and not has_substitute):
                    errors.setdefault(name, f"{error} (on {host})")
        return errors

    @property
    def disagreements(self) -> dict[str, str]:
        """A clause on each variable that needs one value, but has several. It names no value, which may be secret."""
        clauses = {}
        for name in sorted({name for own in self.hosts.values() for name in own.custom} - PER_HOST):
            owner = self._owners[name]
            others = []
            for host, own in self.hosts.items():
                counts = name in own.stated or (own.is_manager and name not in own.errors)
                if counts and _compared(name, own.values[name]) != _compared(name, self.hosts[owner].values[name]):
                    others.append(host)
            if others:
                clauses[name] = f"{name} differs between {owner} and {abridged(others)}"
        return clauses

    def lent_to_member(self, own: HostSettings) -> Json:
        """Return the variables that a host takes from its swarm's settings, because it does not set them itself."""
        return self._loans(name for name in self._differing(own) if name not in own.stated and name not in PER_HOST)

    def lent_to_outsider(self, own: HostSettings) -> Json:
        """Return the variables that a host of another swarm takes from this one: Ansible runs tasks with run_once on any host."""
        return self._loans((WITH_SECRETS | self._differing(own)) - _OF_MACHINE)

    def _differing(self, own: HostSettings) -> set[str]:
        return {name for name, value in self.values.items() if own.values[name] != value}

    def _loans(self, names: t.Iterable[str]) -> Json:
        """Encode variables for lending to other hosts. They become part of a result, so a secret is replaced by the host that has it."""
        loans = {}
        for name in sorted(names):
            if name in WITH_SECRETS:
                loans[name] = {"host": self._owners.get(name) or next(iter(self.hosts))}
            else:
                loans[name] = {"value": self.values[name]}
        return loans


@dataclasses.dataclass(repr=False)
class PlaySettings:
    """The settings of all hosts of a planning task, and what its plan passes on to their steps."""

    operation: str
    hosts: t.Mapping[str, HostSettings]  #: in the order of the play
    warn: t.Callable[[str], None]
    only_compared: t.Container[str] = ()  #: the variables whose errors are left to the steps that use them
    borrowed: dict[str, Json] = dataclasses.field(default_factory=dict)  #: by host; see Settings.borrowed
    #: Given a host and a name, it reads a variable that the phase has not read. Raises Refused.
    read: t.Callable[[str, str], t.Any] | None = None

    @functools.cached_property
    def _ranks(self) -> dict[str, tuple[bool, int]]:
        return {host: (not own.is_manager, number) for number, (host, own) in enumerate(self.hosts.items())}

    def of(self, hosts: t.Iterable[str], actor: str = "") -> SwarmSettings:
        """Return the settings of some hosts. If none of them runs the role, those of the whole play apply."""
        known = [host for host in hosts if host in self.hosts] or list(self.hosts)
        return SwarmSettings({host: self.hosts[host] for host in sorted(known, key=self._ranks.__getitem__)}, actor)

    def options(self, chosen: SwarmSettings) -> Json:
        """Return the chosen settings without the operation's prefix in their names, as Play.options has them."""
        return {name.removeprefix(f"{self.operation}_"): value for name, value in chosen.values.items()}

    def find_unshared(self, host: str, swarms: t.Sequence[t.Iterable[str]]) -> str:
        """Name a variable whose value shows that a host belongs to none of these swarms, each given by its hosts; else empty."""
        for name in _OF_ONE_SWARM:
            try:
                own = self._distinct_values(name, [host])
                of_swarms = (self._distinct_values(name, hosts) for hosts in swarms)
                # A value that differs within a swarm describes a host.
                if own and all(values != own and len(values) <= 1 for values in of_swarms):
                    return name
            except Refused:  # a failed read proves nothing
                continue
        return ""

    def agree(self, names: t.Iterable[str], hosts: t.Sequence[str]) -> bool:
        """Whether some hosts have the same value, or none, of each of these variables."""
        try:
            return all(
                self._distinct_values(name, [host]) == self._distinct_values(name, hosts)
                for name in names
                for host in hosts
            )
        except Refused:  # a failed read proves nothing
            return False

    def is_set(self, chosen: SwarmSettings, name: str) -> bool:
        """Whether any of the hosts sets a variable that the phase has not read. One in a closed vault is set."""
        try:
            return any(self.read(host, name) for host in chosen.hosts) if self.read else False
        except Refused:
            return True

    def _distinct_values(self, name: str, hosts: t.Iterable[str]) -> list[t.Any]:
        values = []
        for host in hosts:
            value = _compared(name, self.read(host, name)) if self.read else None
            if value and value not in values:
                values.append(value)
        return values

    def require_valid(self, chosen: SwarmSettings) -> None:
        """Raise Refused if a variable has an invalid value, or cannot be rendered."""
        if errors := [error for name, error in chosen.errors.items() if name not in self.only_compared]:
            raise Refused(f"plan {self.operation}", "; ".join(dict.fromkeys(errors)))

    def require_agreement(self, chosen: SwarmSettings, prefixes: tuple[str, ...]) -> None:
        """Raise Refused if the hosts disagree on a variable whose name has one of these beginnings."""
        if clauses := [clause for name, clause in chosen.disagreements.items() if name.startswith(prefixes)]:
            remedy = (
                "Give all hosts of a swarm the same value, in group_vars or with -e. "
                "If these hosts are in different swarms, choose one with --limit"
            )
            raise Refused(f"plan {self.operation}", "; ".join(clauses), remedy)

    def adopt(self, chosen: SwarmSettings, *, must_agree: bool) -> None:
        """Check the settings of a swarm, and pass them on to the steps of its hosts. Raises Refused."""
        self.require_valid(chosen)
        if must_agree:
            self.require_agreement(chosen, _decisive(self.operation))
        for clause in chosen.disagreements.values():
            self.warn(f"{clause}. Give all hosts of a swarm the same value.")
        for host, own in chosen.hosts.items():
            for name in sorted(own.errors.keys() - chosen.errors.keys()):
                self.warn(f"{name} cannot be read for {host}, which uses the value of its swarm instead.")
            if loans := chosen.lent_to_member(own):
                self.borrowed[host] = loans

    def lend_to_all(self, name: str, value: t.Any) -> None:
        """Make the later steps of all hosts use a value that the plan has chosen. It must not be secret."""
        for host in self.hosts:
            self.borrowed[host] = {**self.borrowed.get(host, {}), name: {"value": value}}

    def lend_to_outsiders(self, chosen: SwarmSettings) -> None:
        """Give all other hosts of the play the settings of the one swarm that the operation works on."""
        for host, own in self.hosts.items():
            if host not in chosen.hosts:
                self.borrowed[host] = chosen.lent_to_outsider(own)
