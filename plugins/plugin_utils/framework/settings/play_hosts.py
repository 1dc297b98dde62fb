# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the hosts of a playbook, and explains why there are none."""

import dataclasses
import functools
import re
import typing as t

from ansible.errors import AnsibleTemplatePluginError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.manager import VariableManager

from ....module_utils.listing import abridged
from ..runtime import ansible_internals
from ..runtime.host_patterns import inventory_of
from .removed_names import REMOVED, removed_names
from .resolver import Settings

_MANAGERS = "swarm_managers_group"
_WORKERS = "swarm_workers_group"
_NAMES_SHOWN = 20


@dataclasses.dataclass
class HostChoice:
    """Builds a host pattern before the play starts. Raises AnsibleTemplatePluginError instead of one that matches nothing."""

    settings: Settings
    loader: DataLoader

    def members(self, workers: bool) -> str:
        """Return the pattern for the managers, and for the workers if they are wanted and exist."""
        pattern = self._group(_MANAGERS, self._groups["all"])
        managers = self._matching(pattern)
        # A removed variable may name the group that is meant. The role refuses it, and tells the monitor.
        suspects = self._subject if managers else self._groups["all"]
        if outdated := [host for host in suspects if self._has_removed_group(host)]:
            return self._within_limit(",".join(outdated))
        if not managers:
            raise AnsibleTemplatePluginError(
                f"No hosts matched: the managers' group '{pattern}' is missing or empty. {self._describe_groups()} "
                f"Put the managers in that group, or name theirs with -e {_MANAGERS}=GROUP. "
                "For a one-node swarm without an inventory, use -i HOST, (with the comma)."
            )
        if workers:
            group = self._group(_WORKERS, managers)
            if self._matching(group):
                pattern = f"{pattern}:{group}"
            elif group and group != "swarm_workers" and group not in self._groups:
                self.settings.warn(
                    f"The workers' group '{group}' does not exist. {self._describe_groups()} Check {_WORKERS}."
                )
        return self._within_limit(pattern)

    def named_by(self, variable: str, default: str) -> str:
        """Return the pattern in a variable such as verify_backup_host."""
        pattern = _as_pattern(self.settings.get(variable) or default or self.settings.single_host)
        if not self._matching(pattern):
            cause = f"{variable} is '{pattern}', which matches no host" if pattern else f"{variable} is not set"
            raise AnsibleTemplatePluginError(
                f"No hosts matched: {cause}. {self._describe_groups()} Hosts found: {_listed(self._groups['all'])}. "
                f"Choose one with -e {variable}=HOST."
            )
        return self._within_limit(pattern)

    @functools.cached_property
    def _groups(self) -> dict[str, list[str]]:
        return {name: list(hosts) for name, hosts in self.settings.variables["groups"].items()}

    @functools.cached_property
    def _subject(self) -> list[str]:
        """Return the host that a variable such as restore_host names, as a list of one; empty if there is none."""
        host = self.settings.get(f"{self.settings.roles[0]}_host")
        return [host] if host in self._groups["all"] else []

    @functools.cached_property
    def _matcher(self) -> InventoryManager:
        """The current hosts and groups, including those from add_host, for Ansible's own pattern matching."""
        return inventory_of(self._groups)

    def _matching(self, pattern: str) -> list[str]:
        is_name = re.fullmatch(r"[\w-]*", pattern)
        if is_name and pattern not in (*self._groups, *self._groups["all"], "localhost"):
            return []  # without Ansible's warning
        return [host.name for host in self._matcher.get_hosts(pattern, ignore_limits=True)]

    def _within_limit(self, pattern: str) -> str:
        limit = self.settings.variables.get("ansible_limit")
        if limit:
            self._matcher.subset(limit)
            if not self._matcher.get_hosts(pattern):
                raise AnsibleTemplatePluginError(
                    f"No hosts matched: --limit '{limit}' excludes all hosts of this playbook "
                    f"({_listed(self._matching(pattern))}). {self._describe_groups()} Change or remove --limit."
                )
        return pattern

    def _group(self, variable: str, hosts: t.Sequence[str]) -> str:
        """Choose the name of the managers' or workers' group: the given one, the default if it has hosts, or the one these hosts name.

        If the operation is about one host, such as restore_host, the inventory variables of that host decide.
        """
        group = _as_pattern(self.settings.get(variable))
        if self.settings.is_given(variable):
            return group
        if named := self._named_in_inventory(variable, self._subject):
            return named
        if self._matching(group):
            return group
        return self._named_in_inventory(variable, hosts) or group

    def _named_in_inventory(self, variable: str, hosts: t.Sequence[str]) -> str:
        named = set()
        for host in hosts:
            settings = self._settings_of(host)
            if settings.is_given(variable):
                named.add(_as_pattern(settings.get(variable)))
        if len(named) > 1:
            raise AnsibleTemplatePluginError(
                f"The inventory sets {variable} to several groups: {_listed(sorted(named))}. "
                f"Choose one with -e {variable}=GROUP."
            )
        return named.pop() if named else ""

    def _has_removed_group(self, host: str) -> bool:
        """Whether a removed variable of a host names the managers' group."""
        names = removed_names(self._settings_of(host)).difference(self.settings.get("swarm_unrelated_variables"))
        return any(REMOVED[name].new == _MANAGERS for name in names)

    def _settings_of(self, host: str) -> Settings:
        variables = self._variables_of(host)
        template = Templar(loader=self.loader, variables=variables).template
        return dataclasses.replace(self.settings, variables=variables, template=template)

    @functools.cached_property
    def _variables_of(self) -> t.Callable[[str], t.Any]:
        """A function that returns a host's variables. Before the first play Ansible has no hostvars, so it reads the inventory again."""
        if "hostvars" in self.settings.variables:
            return functools.partial(ansible_internals.raw_host_variables, self.settings.variables)
        inventory = InventoryManager(self.loader, list(self.settings.variables["ansible_inventory_sources"]))
        manager = VariableManager(self.loader, inventory)
        return lambda host: manager.get_vars(host=inventory.get_host(host))

    def _describe_groups(self) -> str:
        if not self._groups["all"]:
            return "The inventory has no hosts: check -i and the warnings above."
        groups = []
        for name, hosts in sorted(self._groups.items()):
            if name == "all":
                continue
            if hosts:
                groups.append(name)
            elif name != "ungrouped":
                groups.append(f"{name} (empty)")
        return f"Groups found: {_listed(groups)}."


def _as_pattern(value: t.Any) -> str:
    return ",".join(value) if isinstance(value, list) else str(value)


def _listed(names: t.Sequence[str]) -> str:
    return abridged(names, _NAMES_SHOWN) or "none"
