#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_route_info
short_description: "Internal: test the way to a repository"
version_added: 1.2.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Lets restic open the repository as a backup would. It fails unless the storage answers, and writes nothing there.
extends_documentation_fragment:
  - quorate.swarm.data_repository
  - quorate.swarm.attributes
"""

EXAMPLES = r"""
- name: Test the route to swarm_data_repository
  quorate.swarm.swarm_route_info:
"""

RETURN = r"""
exists: {description: Whether the storage already has a repository., returned: success, type: bool}
"""

from ..module_utils.data.store.repository import REPOSITORY_OPTIONS, DataRepository
from ..module_utils.module import run
from ..module_utils.results.requirements import RouteResult


def main() -> None:
    run(lambda host: RouteResult(DataRepository(host.params).exists()), REPOSITORY_OPTIONS)


if __name__ == "__main__":
    main()
