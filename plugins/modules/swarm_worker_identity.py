#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_worker_identity
short_description: "Internal: issue worker certificates"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - Finds each worker in the raft store by its public key, and issues a certificate for the same node ID and key.
    M(quorate.swarm.swarm_repair) installs it on the worker.
  - It runs on a manager, whose engine may be down and whose store may be damaged. The CA key does not leave that host, and
    nothing is changed there.
  - It refuses a key that the swarm has not certified for a current worker, so a removed node cannot return this way.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.escrow
  - quorate.swarm.escrow.unlock_keys
  - quorate.swarm.attributes
attributes:
  check_mode:
    details:
      - Identifies the workers, and returns no certificates.
requirements:
  - cryptography
  - PyNaCl
  - crc32c
options:
  workers:
    description: The workers, each with the C(identity_request) that M(quorate.swarm.swarm_repair) has returned there.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: "Any name for the answer, such as the inventory host.", type: str, required: true}
      public_key: {description: "The node's public key, DER in base64.", type: str, required: true}
      certificate: {description: "Its old certificate, PEM in base64.", type: str, default: ""}
seealso:
  - module: quorate.swarm.swarm_repair
"""

EXAMPLES = r"""
- name: Diagnose the worker
  quorate.swarm.swarm_repair:
  check_mode: true
  register: diagnosis

- name: Issue its certificate
  quorate.swarm.swarm_worker_identity:
    workers: ["{{ diagnosis.identity_request | combine({'name': inventory_hostname}) }}"]
  delegate_to: manager1
  register: issued

- name: Repair the worker
  quorate.swarm.swarm_repair:
    worker_identity: "{{ issued.identities[inventory_hostname] }}"
"""

RETURN = r"""
identities:
  description: For each recognised worker, by its name, the value for the option C(worker_identity) of M(quorate.swarm.swarm_repair).
  returned: success
  type: dict
refused:
  description: For each other worker, by its name, the reason.
  returned: success
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, ESCROW, UNLOCK_KEYS
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.operations.repair.diagnosis import engine_state, read_stored_state
from ..module_utils.operations.repair.worker_identity import identity_of
from ..module_utils.results.repair import IdentityRequest, WorkerIdentities

ARGUMENTS: dict[str, t.Any] = {
    "workers": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "public_key": {"type": "str", "required": True, "no_log": False},
            "certificate": {"type": "str", "default": ""},
        },
    },
}


def identify(host: Host) -> WorkerIdentities:
    stored = read_stored_state(host, is_manager=engine_state(host)[0] == "manager")
    if stored.role != "manager" or stored.public_key is None or stored.cluster_object is None:
        raise Refused("issue certificates", "this host has no readable raft store", "Run this on a manager")
    result = WorkerIdentities({}, {})
    for worker in host.params["workers"]:
        request = IdentityRequest(worker["public_key"], worker["certificate"])
        try:
            result.identities[worker["name"]] = identity_of(stored, request, check=host.check)
        except Refused as error:
            result.refused[worker["name"]] = error.cause
    return result


def main() -> None:
    run(identify, {**DOCKER, **DAEMON, **ESCROW, **UNLOCK_KEYS, **ARGUMENTS})


if __name__ == "__main__":
    main()
