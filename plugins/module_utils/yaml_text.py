# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write values for a command line or a job. Text from users and hosts never becomes a template."""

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


def yaml_value(value: object) -> str:
    """Write a value as one line of YAML that Ansible renders only if it is a Template. It is JSON, because nodes have no PyYAML."""
    text = json.dumps(value, ensure_ascii=False)
    return f"!unsafe {text}" if re.search(r"\{[{%#]", text) and not isinstance(value, Template) else text


def flow(variables: t.Mapping[str, object]) -> str:
    """Write variables as one argument for -e."""
    return "{" + ", ".join(f"{name}: {yaml_value(value)}" for name, value in variables.items()) + "}"


def with_commas(value: object) -> object:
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
