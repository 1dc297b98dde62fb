#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_address
short_description: Add a manager's old address temporarily
version_added: 0.1.0
description:
  - A manager keeps the raft address with which it joined. When several managers are renumbered, their swarm loses its
    quorum. This module adds the old address to a host until its manager has rejoined at the new one. The role
    P(quorate.swarm.move_manager#role) performs the whole procedure.
  - The only manager of a swarm, a restore and a quorum recovery do not need it. See M(quorate.swarm.swarm_move).
  - The host removes the address automatically once no manager of its swarm uses it, even if the run is interrupted.
  - A reboot also removes the address. A swarm with several managers then has no quorum until this module adds it again.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.attributes
attributes:
  diff_mode:
    support: full
options:
  address:
    description:
      - The IPv4 address. Defaults to the address recorded in this host's swarm state directory.
      - The module refuses an address that another host is using.
    type: str
  state:
    description:
      - V(present) adds the address, unless the host already has it.
      - V(absent) removes an address that this module added, unless a manager still uses it.
    type: str
    choices: [present, absent]
    default: present
  interface:
    description: The network interface. Defaults to the one whose subnet contains the address.
    type: str
  prefix:
    description:
      - The prefix length. Defaults to that of the subnet.
      - Set this for an address outside the interface's subnets, for example to V(32) if the other hosts route the
        address through this host.
    type: int
  hold_timeout:
    description:
      - Minimum number of seconds to keep the address. A manager that uses it must start within this time.
      - Without systemd, the address stays until it is removed with O(state=absent) or the host reboots.
    type: int
    default: 900
  force:
    description: With O(state=absent), remove the address even if a manager still uses it. The swarm may lose its
      quorum.
    type: bool
    default: false
notes:
  - Needs C(ip) of iproute2, and root.
seealso:
  - module: quorate.swarm.swarm_restore
  - module: quorate.swarm.swarm_node
"""

EXAMPLES = r"""
- name: Add a renumbered manager's old address until the manager is moved
  quorate.swarm.swarm_address:

- name: Remove the address after the move
  quorate.swarm.swarm_address:
    address: 10.0.0.11
    state: absent
"""

RETURN = r"""
address: {description: The address., returned: success, type: str}
kind:
  description:
    - How the address is assigned afterwards, or would be in check mode.
    - V(temporary) if this module added it, V(permanent) or V(leased) if the host has it anyway, and V(none) if it is
      not assigned.
  returned: success
  type: str
interface: {description: The interface that has the address; null when none has., returned: success, type: str}
prefix: {description: Length of its prefix; null when no interface has the address., returned: success, type: int}
error: {description: "Kind of the error, such as V(refused) or V(timed_out).", returned: failure, type: str}
error_details: {description: Facts about the error., returned: failure, type: dict}
"""

import typing as t

from ..module_utils.address import host_of
from ..module_utils.argspec import DAEMON, DOCKER
from ..module_utils.errors import Refused
from ..module_utils.host.daemon import has_systemd
from ..module_utils.host.network.addresses import HostAddress
from ..module_utils.module import Host, run
from ..module_utils.operations.nodes.temporary_address import DEFAULT_LIFETIME, TemporaryAddress, remove_address
from ..module_utils.results.address import AddressResult, AddressState
from ..module_utils.state.facts import read_state

ARGUMENTS: dict[str, t.Any] = {
    "address": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "interface": {"type": "str"},
    "prefix": {"type": "int"},
    "hold_timeout": {"type": "int", "default": DEFAULT_LIFETIME},
    "force": {"type": "bool", "default": False},
}


def state_of(address: str, assigned: HostAddress | None) -> AddressState:
    if assigned is None:
        return AddressState(address, kind="none", interface=None, prefix=None)
    return AddressState(address, kind=assigned.kind, interface=assigned.interface, prefix=assigned.prefix)


def require_unused(managers: t.Iterable[tuple[str, str]], address: str) -> None:
    """Refuse to remove an address that a manager still uses, because the swarm might lose its quorum."""
    for node_id, raft_address in managers:
        if host_of(raft_address) == address:
            raise Refused(
                f"remove the address {address} from this host",
                f"the swarm on this host still has the manager {node_id} at that address",
                "Rejoin that manager at an address of this host first, or set force",
                node_id=node_id,
            )


def ensure_address(host: Host) -> AddressResult:
    """Add the address to this host, or remove it."""
    params = host.params
    facts = read_state(host.state.path, live=True, with_raft=False)
    address = params["address"] or host_of(facts.address or "")
    if not address:
        attempted = "read this host's swarm address"
        raise Refused(attempted, "its state directory contains no swarm state", "Set the option address")
    before = after = next((known for known in host.addresses if known.address == address), None)
    if params["state"] == "absent" and before and before.kind == "temporary":
        if not params["force"]:
            require_unused(facts.known_managers, address)
        after = None
        if not host.check:
            remove_address(host.run, before)
    elif params["state"] == "present" and before is None:
        wanted = {"interface": params["interface"], "prefix": params["prefix"], "hold": params["hold_timeout"]}
        temporary = TemporaryAddress(host.run, host.addresses, host.state.path, **wanted)
        temporary.prepare(address)
        after = temporary.place
        if not has_systemd():
            host.warn("This host has no systemd, so the address will not be removed automatically.")
        if not host.check:
            temporary.add()
    state = state_of(address, after)
    return AddressResult(
        **vars(state), changed=before != after, diff={"before": state_of(address, before), "after": state}
    )


def main() -> None:
    run(ensure_address, {**DOCKER, **DAEMON, **ARGUMENTS})


if __name__ == "__main__":
    main()
