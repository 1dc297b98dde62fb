# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of VOLUMES in module_utils/argspec.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  disposable_volumes:
    description:
      - Volumes and bind mounts whose content may be lost, such as caches. Their tasks may move to other nodes.
      - Each is a volume name or a host path, optionally after C(SERVICE:). V(*) matches any text, and a path includes everything
        below it.
    type: list
    elements: str
    default: []
  shared_volumes:
    description:
      - Volumes and bind mounts that have the same content on every node, written like O(disposable_volumes).
      - Volume plugins and NFS or CIFS options in the spec of a service are recognised without this.
    type: list
    elements: str
    default: []
  allow_empty_volumes:
    description:
      - Continue even if a task with local data cannot be kept on its node. It may then start on an empty volume elsewhere. The data
        stays on the old node.
    type: bool
    default: false
"""
