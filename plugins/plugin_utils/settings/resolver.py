# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the variables that the user set. Action and lookup plugins get them from here only."""

from __future__ import annotations

import copy
import dataclasses
import functools
import os
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display

from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import unquoted
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.conversions import Given
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.old_variables import OLD_NAMES, OldName, deprecation
from ansible_collections.quorate.swarm.plugins.plugin_utils.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import spec_of

_COLLECTION = "quorate.swarm."
#: Keys have their own parser, and the arguments of a command are passed on unchanged.
_VERBATIM_LISTS = frozenset({"schedule_arguments", "swarm_unlock_keys"})
#: Endings of the lists whose items contain no spaces.
_LISTS_OF_NAMES = ("_findings", "_hosts", "_managers", "_nodes", "_services")
#: Paths that are always on the controller.
_CONTROLLER_PATHS = frozenset({"history_file", "swarm_archive_age_identity", "swarm_escrow_file"})
#: Paths that are on the controller if another variable says localhost.
_PATH_HOSTS = {"report_directory": "report_host", "swarm_metrics_directory": "swarm_metrics_host"}


def is_set(value: t.Any) -> bool:
    """Whether a value is not empty. False and 0 are set."""
    return value not in (None, "", [], {})


@dataclasses.dataclass
class Settings:
    """The variables of one task under today's names. Nothing is stored, so nothing leaks into a later role."""

    variables: t.Mapping[str, t.Any]
    template: t.Callable[[t.Any], t.Any]
    roles: tuple[str, ...] = ()  #: the running role of this collection, then those that include it
    extra_vars: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)  #: given with -e
    warn: t.Callable[[str], None] = Display().warning  #: Ansible prints each distinct warning once per run

    @classmethod
    def of(cls, plugin: t.Any, variables: t.Mapping[str, t.Any], role: str = "") -> Settings:
        """Return the settings for an action or lookup plugin. Outside a role, name the one whose old names apply."""
        names = [variables.get("ansible_role_name") or "", *variables.get("ansible_parent_role_names", ())]
        roles = [role] if role else [name.removeprefix(_COLLECTION) for name in names if name.startswith(_COLLECTION)]
        if "report" in roles:
            roles.append("health")  # report is configured by the variables of health
        return cls(variables, plugin._templar.template, tuple(roles), ansible_internals.extra_vars(plugin))

    @functools.cached_property
    def old_names(self) -> list[OldName]:
        """The rows of the table that apply to this task."""
        return [
            row for row in OLD_NAMES if row.everywhere or row.role in (self.roles if row.inherited else self.roles[:1])
        ]

    @property
    def single_host(self) -> str:
        """The only host, if it was given as C(-i HOST,) instead of an inventory; else empty."""
        sources = self.variables.get("ansible_inventory_sources") or ()
        if not sources or any("," not in source or os.path.exists(source) for source in sources):
            return ""
        hosts = self.variables["groups"]["all"]
        return str(hosts[0]) if len(hosts) == 1 else ""

    def is_given(self, name: str) -> bool:
        """Whether the variable is defined, under its name or an old one."""
        return name in self.variables or bool(self._old_names_set(name))

    def get(self, name: str, default: t.Any = None) -> t.Any:
        """Return a variable: templated, with old names applied and with lists and controller paths parsed.

        An undefined variable has its documented default, or else the given one. Raises AnsibleActionFail if the value
        of an old name cannot be converted.
        """
        documented = copy.copy(spec_of(name).get("default", default))
        value = self._read(name)
        value = documented if value is None else self._parsed(name, value)
        # Role defaults define most variables, so a default value counts as the user's only when given with -e.
        explicit = value != documented or name in self.extra_vars
        for row in self._old_names_set(name):
            value = self._with_old_name(row, value, explicit)
        if name == "swarm_managers_group" and value == documented and self.single_host:
            return value if value in self.variables["groups"] else "all"
        return value

    def warn_of_old_names(self) -> None:
        """Warn about each old name that is set, whether or not this run reads it. No value is templated."""
        for row in self.old_names:
            if is_set(self.variables.get(row.name)):
                self.warn(deprecation(row.name, row.new))

    def _read(self, name: str) -> t.Any:
        return self.template(self.variables[name]) if name in self.variables else None

    def _old_names_set(self, name: str) -> list[OldName]:
        return [row for row in self.old_names if row.new == name and is_set(self._read(row.name))]

    def _with_old_name(self, row: OldName, current: t.Any, explicit: bool) -> t.Any:
        """Apply one old name. It is specific to its operation and so wins, unless only the new one was given with -e."""
        self.warn(deprecation(row.name, row.new))
        try:
            converted = self._parsed(row.new, row.convert(Given(self._read(row.name), current, self._read)))
        except (TypeError, ValueError) as error:
            raise AnsibleActionFail(f"Cannot use {row.name}: {error}. Correct it, or use {row.new}.") from None
        if not explicit or str(converted) == str(current):
            return converted
        conflict = f"{row.name} and {row.new} are both set and differ."  # no values: they may be secret
        if row.merges:
            self.warn(f"{conflict} Combining them.")
            return converted
        if row.new in self.extra_vars and row.name not in self.extra_vars:
            self.warn(f"{conflict} Using {row.new}, which was given with -e.")
            return current
        self.warn(f"{conflict} Using {row.name}.")
        return converted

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
