# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the variables that the user set. Action and lookup plugins get them from here only."""

import copy
import dataclasses
import functools
import os
import re
import typing as t

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.template import Templar
from ansible.utils.display import Display

from ....module_utils.parsing.destinations import parse_destination, shares_password
from ....module_utils.parsing.lists import parse_list
from ....module_utils.parsing.paths import parse_path
from ....module_utils.parsing.text import unquoted
from ..runtime import ansible_internals
from .specs import HOST_VARIABLES, spec_of
from .yaml_mistakes import DESTINATION_VARIABLES, destination_warnings

#: The variable in which roles/swarm/tasks/enter.yml registers the result of swarm_entry.
ENTRY = "__swarm_entry"
#: The key under which a plan's result has the settings that hosts take from a swarm; see swarm_settings.py.
BORROWED = "borrowed_settings"
#: The variables that have secrets, or belong with one that does. Their values never become part of a result.
WITH_SECRETS = frozenset(
    "swarm_archive_restic swarm_backup_former_passwords swarm_backup_password swarm_copies swarm_data_copies "
    "swarm_data_repository swarm_data_services swarm_escrow_file swarm_escrow_program swarm_unlock_keys".split()
)

_COLLECTION = "quorate.swarm."
#: Keys and passwords have their own parsers, and the arguments of a command are passed on unchanged.
_VERBATIM_LISTS = frozenset(
    {"schedule_arguments", "swarm_backup_former_passwords", "swarm_notify_urls", "swarm_unlock_keys"}
)
#: Endings of the lists whose items contain no spaces.
_LISTS_OF_NAMES = ("_findings", "_hosts", "_jobs", "_managers", "_nodes", "_services")
#: They describe the engine of one host.
_ENGINE_VARIABLES = ("swarm_engine_service", "swarm_state_directory")
#: Paths that are always on the controller.
_CONTROLLER_PATHS = frozenset({"history_file", "swarm_archive_age_identity", "swarm_escrow_file"})
#: Paths that are on the controller if another variable says localhost.
_PATH_HOSTS = {"report_directory": "report_host", "swarm_metrics_directory": "swarm_metrics_host"}
#: The variables that can change the value of others.
INDIRECT_INPUTS = tuple(_PATH_HOSTS.values())
#: The lists that a recovery point and its sheet carry, because the inventory may be lost with the swarm.
DECLARATIONS = ("swarm_disposable_volumes", "swarm_shared_volumes", "swarm_accepted_findings")
#: The roles that apply them, each with the variable in which it registers its point.
_POINT_RESULTS = {"restore": "__restore_point", "replay": "__swarm_point"}
#: For these, the empty string means "none" and not the default.
_MAY_BE_EMPTY = frozenset({"report_title", "swarm_workers_group", "swarm_zone_label"})


def is_set(value: t.Any) -> bool:
    """Whether a value is not empty. False and 0 are set."""
    return value not in (None, "", [], {})


def is_unanswered(name: str, value: t.Any) -> bool:
    """Whether a value stands for the default. An empty survey answer is "", and None if a template yields nothing."""
    if value != "":
        return value is None
    spec = spec_of(name)
    return spec.get("type") in ("bool", "dict", "float", "int") or ("default" in spec and name not in _MAY_BE_EMPTY)


def _unreadable(name: str, error: AnsibleError, *, is_secret: bool) -> AnsibleError:
    """Return the error for a variable that cannot be rendered. Ansible's own message can quote the whole value."""
    cause = str(error).rstrip(".")
    if is_secret:
        harmless = re.findall(r"'\w+' is undefined|no attribute '\w+'|no vault secrets[\w ]*", cause)
        cause = harmless[-1] if harmless else "its template or a lookup in it fails, or it cannot be decrypted"
    if not isinstance(error, AnsibleUndefinedVariable):
        return AnsibleError(f"Could not read {name}: {cause}. Correct it, or give the vault password.")
    remedy = "Define that variable for this host."
    if "'inventory_dir'" in cause:
        remedy = "Ansible defines it only for listed hosts: add 'localhost ansible_connection=local' to the inventory."
    return AnsibleUndefinedVariable(f"Could not read {name}: {cause}. {remedy}")


@dataclasses.dataclass
class Settings:
    """The variables of one task. Nothing is stored, so nothing leaks into a later role."""

    variables: t.Mapping[str, t.Any]
    template: t.Callable[[t.Any], t.Any]
    roles: tuple[str, ...] = ()  #: the running role of this collection, then those that include it
    extra_vars: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)  #: given with -e
    warn: t.Callable[[str], None] = Display().warning  #: Ansible prints each distinct warning once per run
    task: t.Any = None  #: None in a lookup, which therefore cannot read the variables of another host
    borrows: bool = True  #: whether the settings apply that a plan has passed on to this host

    @classmethod
    def of(cls, plugin: t.Any, variables: t.Mapping[str, t.Any], role: str = "") -> t.Self:
        """Return the settings for an action or lookup plugin. Outside a role, name the role that is about to run."""
        names = [variables.get("ansible_role_name") or "", *variables.get("ansible_parent_role_names", ())]
        roles = [role] if role else [name.removeprefix(_COLLECTION) for name in names if name.startswith(_COLLECTION)]
        if "report" in roles:
            roles.append("health")  # report is configured by the variables of health
        return cls(
            variables,
            plugin._templar.template,
            tuple(roles),
            ansible_internals.extra_vars(plugin),
            task=getattr(plugin, "_task", None),
        )

    @property
    def single_host(self) -> str:
        """The only host, if it was given as "-i HOST," instead of an inventory; else empty."""
        sources = self.variables.get("ansible_inventory_sources") or ()
        if not sources or any("," not in source or os.path.exists(source) for source in sources):
            return ""
        hosts = self.variables["groups"]["all"]
        return str(hosts[0]) if len(hosts) == 1 else ""

    @property
    def run(self) -> str:
        """The ID of this use of the outermost role; empty before its entry."""
        entry = self.variables.get(ENTRY, {})
        return str(entry["run"]) if entry.get("role") in self.roles else ""

    @functools.cached_property
    def borrowed(self) -> dict[str, t.Mapping[str, t.Any]]:
        """The variables that this run's plans give the host, each with its value or with the host that has it."""
        loans: dict[str, t.Mapping[str, t.Any]] = {}
        for name in self.variables if self.borrows and self.roles else ():
            result = self.variables[name] if name.startswith("__") else None
            if isinstance(result, dict) and BORROWED in result and result[BORROWED]["run"] == self.run:
                loans.update(result[BORROWED]["hosts"].get(self.variables["inventory_hostname"], {}))
        return loans

    def for_host(self, host: str) -> t.Self:
        """Return what a host of the play sets itself for this task."""
        if host == self.variables["inventory_hostname"]:
            return dataclasses.replace(self, borrows=False)
        variables = ansible_internals.task_variables(self.task, self.variables, host)
        templar = functools.cache(lambda: Templar(loader=self.task.get_loader(), variables=variables))
        return dataclasses.replace(
            self, variables=variables, template=lambda value: templar().template(value), borrows=False
        )

    def owner_of(self, *names: str) -> t.Self:
        """Return the settings of the host that lends this host one of these secret variables; else this host's own settings."""
        for name in names:
            if self.task and "host" in self.borrowed.get(name, ()):
                return self.for_host(self.borrowed[name]["host"])
        return self

    def for_delegate(self, delegate: str | None) -> t.Self:
        """Return the settings of a delegated task: those of its own host, with the engine of the delegate."""
        hosts = self.variables.get("hostvars", {})
        if not delegate or delegate not in hosts:
            return self
        own = hosts[self.variables["inventory_hostname"]]
        other = hosts[delegate]
        engine = {name: other.get(name) for name in _ENGINE_VARIABLES if own.get(name) != other.get(name)}
        return dataclasses.replace(self, variables={**self.variables, **engine})

    def is_given(self, name: str) -> bool:
        """Whether the variable is defined."""
        return name in self.variables or name in self.captured or name in self.borrowed or bool(self._declared(name))

    def is_fixed(self, name: str) -> bool:
        """Whether an including role has decided the value."""
        return f"__{name}_fixed" in self.variables

    def get(self, name: str, default: t.Any = None) -> t.Any:
        """Return a variable: templated, and with lists and controller paths parsed.

        An undefined or empty variable has its documented default, or else the given one. A role that includes another passes its own
        decisions as __NAME_fixed, because an extra variable that is meant for another operation would override NAME.
        It replaces a default with __NAME_default.
        """
        if self.is_fixed(name):
            return self._parsed(name, self._read(f"__{name}_fixed"))
        if (owner := self.owner_of(name)) is not self:
            return owner.get(name, default)
        documented = copy.copy(self.variables.get(f"__{name}_default", spec_of(name).get("default", default)))
        if "value" in self.borrowed.get(name, ()):
            value = self.borrowed[name]["value"]
            value = documented if value is None else value
        else:
            value = self._value(name, documented)
        if name in DESTINATION_VARIABLES:
            for warning in destination_warnings(name, value):
                self.warn(warning)
        if name == "swarm_managers_group" and value == documented and self.single_host:
            return value if value in self.variables["groups"] else "all"
        if name == "swarm_archive_on" and default is not None and self._value(name, None) is None:
            restic = self.get("swarm_archive_restic")  # only the controller has swarm_backup_password
            return "localhost" if shares_password(parse_destination(restic, "use swarm_archive_restic")) else value
        declared = self._declared(name)
        return list(dict.fromkeys([*value, *declared])) if declared else value

    def unparsed(self, name: str) -> t.Any:
        """Return a variable as the user gave it under this name, templated. None if it is undefined."""
        return self._read(name)

    def _declared(self, name: str) -> list[str]:
        """Return the entries that the recovery point of a running restore adds to a list variable. It is text, and never a template."""
        role = next((candidate for candidate in self.roles if candidate in _POINT_RESULTS), "")
        if not role or name not in DECLARATIONS:
            return []
        point = self.variables.get(_POINT_RESULTS[role], {}).get("point", {})
        return list(point.get("declarations", {}).get(name.removeprefix("swarm_"), ()))

    def _value(self, name: str, default: t.Any) -> t.Any:
        value = self._read(name)
        if name == "backup_keep" and name in self.variables and value in (None, ""):
            return ""  # keeps every archive, whereas the default would delete some
        return default if is_unanswered(name, value) else self._parsed(name, value)

    @property
    def captured(self) -> t.Mapping[str, t.Any]:
        """The settings from wrapper roles and the play that were captured when the role began. They are rendered already."""
        entry = self.variables.get(ENTRY, {})
        return dict(entry["settings"]) if entry.get("role") in self.roles else {}

    def _read(self, name: str) -> t.Any:
        if name in self.captured:
            default = spec_of(name).get("default", "")
            # Any other value of an option is the user's own, or a decision of the including role.
            if name in HOST_VARIABLES or self.variables.get(name, default) == default:
                return self.captured[name]
        try:
            return self.template(self.variables[name]) if name in self.variables else None
        except AnsibleError as error:
            raise _unreadable(name, error, is_secret=name in WITH_SECRETS) from None

    def _parsed(self, name: str, value: t.Any) -> t.Any:
        if name in ("swarm_archive", "history_compared_with") and unquoted(value).lower() == "latest":
            return "latest"
        if spec_of(name).get("type") == "list" and name not in _VERBATIM_LISTS:
            return parse_list(value, names=name.endswith(_LISTS_OF_NAMES))
        if value and (
            name in _CONTROLLER_PATHS or (name in _PATH_HOSTS and self.get(_PATH_HOSTS[name]) == "localhost")
        ):
            return parse_path(value)
        return value
