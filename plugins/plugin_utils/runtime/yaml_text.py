# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write values for an inventory or a command line. Text from users and hosts never becomes a template."""

from __future__ import annotations

import json
import re
import shlex
import typing as t


class Template(str):
    """Text of our own that Ansible is meant to render."""

    @classmethod
    def of(cls, variable: str) -> Template:
        return cls(f"{{{{ {variable} }}}}")


def flow(value: t.Any) -> str:
    """A value as one line of YAML."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key_text(key)}: {flow(entry)}" for key, entry in value.items()) + "}"
    if isinstance(value, list):
        return f"[{', '.join(map(flow, value))}]"
    is_unsafe = isinstance(value, str) and not isinstance(value, Template) and "{" in value
    return f"{'!unsafe ' if is_unsafe else ''}{json.dumps(value, ensure_ascii=False)}"


def key_text(key: str) -> str:
    is_word = re.fullmatch(r"(?!(yes|no|on|off|true|false|null)$)[a-z][\w.-]*", key, re.IGNORECASE)
    return key if is_word else json.dumps(key)


def block(values: t.Mapping[str, t.Any], indent: str, width: int) -> t.Iterator[str]:
    """A dictionary as lines of YAML. A nested dictionary gets a single line if that fits the width."""
    for key, value in values.items():
        line = f"{indent}{key_text(key)}: {flow(value)}"
        if len(line) <= width or not isinstance(value, dict):
            yield line
        else:
            yield f"{indent}{key_text(key)}:"
            yield from block(value, f"{indent}  ", width)


def as_options(variables: t.Mapping[str, object]) -> str:
    """Variables as the options -e of a command."""
    options = []
    for name, value in variables.items():
        options.append(f"-e {name}={value}" if is_plain(value) else f"-e {shlex.quote(flow({name: value}))}")
    return " ".join(options)


def is_plain(value: object) -> bool:
    """Whether a value needs no quotes in a shell."""
    return value == "" or shlex.quote(str(value)) == str(value)
