#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_repository_labels
short_description: "Internal: record a swarm's repositories"
version_added: 1.3.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Adds labels to the swarm, by which a later backup tells a vanished repository from one that never existed.
  - It runs on a manager. If the swarm cannot be changed, it warns and succeeds, unless O(required) is set.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.attributes
options:
  labels:
    description: The names of the labels, as M(quorate.swarm.swarm_recovery_point) returns them.
    type: list
    elements: str
    required: true
  required:
    description: Fail if the swarm cannot be changed.
    type: bool
    default: false
    version_added: 2.0.0
"""

EXAMPLES = r"""
- name: Record the repositories in the swarm
  quorate.swarm.swarm_repository_labels:
    labels: "{{ copied.new_labels }}"
"""

RETURN = r"""
error: {description: "Kind of the error, such as V(refused).", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

import typing as t

from ..module_utils.argspec import DOCKER
from ..module_utils.module import run
from ..module_utils.operations.backup_data.repository_labels import add_repository_labels

ARGUMENTS: dict[str, t.Any] = {
    "labels": {"type": "list", "elements": "str", "required": True},
    "required": {"type": "bool", "default": False},
}


def main() -> None:
    run(add_repository_labels, {**DOCKER, **ARGUMENTS})


if __name__ == "__main__":
    main()
