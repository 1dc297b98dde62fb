# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply the parsers to the options of a module, before Ansible validates, logs and masks them."""

from __future__ import annotations

import typing as t

from .keys import split_unlock_keys
from .lists import parse_list
from .text import unquoted

_TIMES = ("at", "compared_at", "since")
#: Lists whose items never contain a blank.
_NAMES = (
    "avoid",
    "await_nodes",
    "cluster_ids",
    "down_managers",
    "remote_addresses",
    "replaces",
    "services",
    "show_env",
    "stopping",
    "together",
)
#: Lists in whose items even a final blank counts: passwords, and the sources of bind mounts.
_VERBATIM = ("environment", "paths")


def parse_option(name: str, argument: t.Mapping[str, t.Any], value: t.Any) -> t.Any:
    """Return the clean form of an option's value. `argument` is its entry in the argument spec."""
    if isinstance(value, dict):
        return value  # Ansible refuses it where it wants another type
    if name == "unlock_keys":
        return split_unlock_keys(value)  # the module refuses a malformed one, which is masked too
    if name in _VERBATIM and isinstance(value, list):
        return value
    if argument["type"] == "list" and argument["elements"] == "str":
        items = parse_list(value, names=name in _NAMES or "choices" in argument)
        return [_choice(item, argument) for item in items]
    if isinstance(value, str) and (argument["type"] == "path" or name in _TIMES):
        return unquoted(value)  # Ansible expands ~ in a path
    return _choice(value, argument)


def _choice(value: t.Any, argument: t.Mapping[str, t.Any]) -> t.Any:
    if isinstance(value, str) and unquoted(value).lower() in argument.get("choices", ()):
        return unquoted(value).lower()
    return value
