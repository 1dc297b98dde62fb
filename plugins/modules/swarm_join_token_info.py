#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_join_token_info
short_description: "Internal: read a join token"
version_added: 1.1.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Returns the token that M(quorate.swarm.swarm_member) needs to join a host. It runs on a manager with a quorum.
  - The token is a secret, so the task must have C(no_log).
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.attributes
options:
  role:
    description: The role with which the token lets a host join.
    type: str
    choices: [manager, worker]
    required: true
seealso:
  - module: quorate.swarm.swarm_member
"""

EXAMPLES = r"""
- name: Read the join token for workers
  quorate.swarm.swarm_join_token_info:
    role: worker
  register: worker_token
  no_log: true
"""

RETURN = r"""
join_token: {description: The join token., returned: success, type: str}
error: {description: "Kind of the error, such as V(not_a_manager) or V(quorum_lost).", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

import typing as t

from ansible.module_utils.secrets import register_secret

from ..module_utils.argspec import DOCKER
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.results.join_token import JoinTokenResult

ARGUMENTS: dict[str, t.Any] = {"role": {"type": "str", "choices": ["manager", "worker"], "required": True}}


def read_token(host: Host) -> JoinTokenResult:
    if not host.module.no_log:
        raise Refused("return the join token", "this task would show it", "Set no_log to true for the task")
    token = host.engine.swarm()["JoinTokens"][host.params["role"].capitalize()]
    register_secret(token)
    return JoinTokenResult(token)


def main() -> None:
    run(read_token, {**DOCKER, **ARGUMENTS})


if __name__ == "__main__":
    main()
