# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the settings of every host of a play, although the task that plans for them runs on the first one only."""

import dataclasses
import re
import typing as t

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ....module_utils.encoding import Json
from ....module_utils.errors import Refused
from .persistence import escrow_refusal
from .resolver import INDIRECT_INPUTS, Settings
from .specs import SHARED_ROLE

_WORD = re.compile(r"[A-Za-z_]\w*")
#: The variable and the lookups through which a template can read any variable without naming it.
_READS_ANY = frozenset({"template", "varnames", "vars"})
#: A lookup plugin can take its own configuration from group variables.
_LOOKUPS = frozenset({"lookup", "q", "query"})


@dataclasses.dataclass(frozen=True, repr=False)
class HostSettings:
    """The values of one host's variables, which of them it sets itself, and which cannot be read."""

    values: Json  #: by variable, with the documented type; the default if the value cannot be used
    custom: frozenset[str] = frozenset()  #: the variables that do not have their default
    stated: frozenset[str] = frozenset()  #: those, and the variables that the user has set to their default
    errors: t.Mapping[str, str] = dataclasses.field(default_factory=dict)  #: why a variable cannot be used
    is_manager: bool = False  #: whether the host is in the managers' group
    escrow_refusal: Refused | None = None  #: why its escrow cannot take a new key


class _Reading(t.NamedTuple):
    value: t.Any
    error: str = ""


class SettingsReader:
    """Reads some variables for one host after the other.

    Hosts with the same input share one reading, because a template may ask a slow password store.

    Args:
        planning: The settings of the planning task.
        specs: The specification of each variable.
    """

    def __init__(self, planning: Settings, specs: t.Mapping[str, Json]) -> None:
        self._planning = planning
        self._specs = specs
        self._defaults = ArgumentSpecValidator(dict(specs)).validate({}).validated_parameters
        for name in specs:
            self._defaults[name] = planning.variables.get(f"__{name}_default", self._defaults.get(name))
        self._readings: dict[tuple[str, t.Hashable], _Reading] = {}
        self._compared: list[t.Any] = []  # keeps the objects alive whose id() is in a key

    def read(self, settings: Settings, inventory: t.Container[str]) -> HostSettings:
        """Return the settings of a host. `inventory` has the names of its inventory variables."""
        variables = settings.variables
        common = (self._fingerprint(INDIRECT_INPUTS, variables), repr(settings.captured))
        values = {}
        errors = {}
        for name in self._specs:
            is_fixed = self._planning.is_fixed(name)  # an including role decides for all hosts
            key = (name, None if is_fixed else (common, self._fingerprint([name], variables)))
            if key not in self._readings:
                self._readings[key] = self._reading(self._planning if is_fixed else settings, name)
            values[name] = self._readings[key].value
            if self._readings[key].error:
                errors[name] = self._readings[key].error
        custom = frozenset(name for name in values if values[name] != self._defaults.get(name))
        # Role defaults define the options of a role on every host, but none of the shared variables.
        defined = [name for name in values if name in (variables if name.startswith(f"{SHARED_ROLE}_") else inventory)]
        managers = variables["groups"].get(values["swarm_managers_group"], ())
        escrow_file = values["swarm_escrow_file"]
        return HostSettings(
            values,
            custom,
            stated=custom.union(defined).difference(errors),
            errors=errors,
            is_manager=variables["inventory_hostname"] in managers,
            escrow_refusal=escrow_refusal(settings, escrow_file) if escrow_file else None,
        )

    def _reading(self, settings: Settings, name: str) -> _Reading:
        try:
            value = settings.get(name)
            checked = ArgumentSpecValidator({name: self._specs[name]}).validate({} if value is None else {name: value})
        except AnsibleError as error:
            return _Reading(self._defaults.get(name), str(error).rstrip("."))
        if checked.error_messages:
            return _Reading(self._defaults.get(name), "; ".join(checked.error_messages))
        return _Reading(checked.validated_parameters[name])

    def _fingerprint(self, names: t.Iterable[str], variables: t.Mapping[str, t.Any]) -> t.Hashable:
        """Identify the values of some variables, and of all that their templates name, without rendering any."""
        identities: dict[str, t.Hashable] = {}
        pending = list(names)
        while pending:
            name = pending.pop()
            if name in _READS_ANY:
                return str(variables["inventory_hostname"])
            if name in _LOOKUPS:
                pending.append("group_names")
            if name in variables and name not in identities:
                identities[name] = self._identity(variables[name], pending)
        return frozenset(identities.items())

    def _identity(self, value: t.Any, words: list[str]) -> t.Hashable:
        """Return a hashable form of a value, and add the words of its templates to a list."""
        if isinstance(value, dict):
            return tuple((self._identity(key, words), self._identity(item, words)) for key, item in value.items())
        if isinstance(value, list):
            return (list, *(self._identity(item, words) for item in value))
        if isinstance(value, str) and "{" in value:
            words += _WORD.findall(value)
        if isinstance(value, (str, int, float)):
            return repr(value)
        self._compared.append(value)  # comparing a value from a vault would decrypt it
        return id(value)
