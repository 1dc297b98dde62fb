# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the YAML of the sheet's inventory. Text from users and hosts never becomes a template."""

import sys
import typing as t

import yaml
from ansible.utils.vars import transform_to_native_types

from .....module_utils.yaml_text import Template


class _Dumper(yaml.SafeDumper):
    def represent_data(self, data: t.Any) -> yaml.Node:
        """Represent a value, also one of Ansible's subclasses of str, dict and list. Only keys go without quotes."""
        if isinstance(data, str):
            is_unsafe = "{" in data and not isinstance(data, Template)
            return yaml.ScalarNode("!unsafe" if is_unsafe else self.DEFAULT_SCALAR_TAG, str(data), style='"')
        if isinstance(data, dict):
            entries = [(self.represent_str(str(key)), self.represent_data(value)) for key, value in data.items()]
            return yaml.MappingNode(self.DEFAULT_MAPPING_TAG, entries, flow_style=True)
        if isinstance(data, list):
            return yaml.SequenceNode(self.DEFAULT_SEQUENCE_TAG, list(map(self.represent_data, data)), flow_style=True)
        return super().represent_data(transform_to_native_types(data))

    def check_simple_key(self) -> bool:
        """Let PyYAML write even a long key as `key:`, because entry() takes the pair out of its braces."""
        return True


def entry(key: str, value: object) -> str:
    """Format `key: value` as one line of YAML."""
    text: str = yaml.dump({key: value}, Dumper=_Dumper, allow_unicode=True, width=sys.maxsize)
    return text.strip()[1:-1]


def block(values: t.Mapping[str, t.Any], indent: str, width: int) -> t.Iterator[str]:
    """Format a dictionary as lines of YAML. A nested dictionary gets a single line if that fits the width."""
    for key, value in values.items():
        line = indent + entry(key, value)
        if len(line) <= width or not isinstance(value, dict):
            yield line
        else:
            yield indent + entry(key, {}).removesuffix(" {}")
            yield from block(value, f"{indent}  ", width)
