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
    """Variables as the options -e of a command. A list of words becomes `a,b`, and a dictionary of words `a=1,b=2`."""
    options = []
    for name, value in variables.items():
        text = _with_commas(value)
        options.append(f"-e {name}={text}" if is_plain(text) else f"-e {shlex.quote(flow({name: value}))}")
    return " ".join(options)


def _with_commas(value: object) -> object:
    """Join the entries of a list or a dictionary, if they can be split again. Return any other value as it is."""
    if isinstance(value, dict):
        words = [*value, *value.values()]
        entries = [f"{key}={entry}" for key, entry in value.items()]
    elif isinstance(value, list):
        words = value
        entries = value
    else:
        return value
    are_words = all(isinstance(word, str) and re.fullmatch(r"[^,=]+", word) for word in words)
    return ",".join(entries) if words and are_words else value


def is_plain(value: object) -> bool:
    """Whether a value needs no quotes in a shell."""
    return value == "" or shlex.quote(str(value)) == str(value)
