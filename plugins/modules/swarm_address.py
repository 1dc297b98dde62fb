#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_address
short_description: Give a host the former address of a Docker Swarm manager for a while
version_added: 0.1.0
description:
  - A manager keeps the address with which it joined, also when it is restored or its quorum is recovered on a host with another
    address. The first manager that joins it there would lose the quorum. This module lends the host the old address until the
    manager has left and joined again at an address of its host, as the role P(quorate.swarm.move_manager#role) does it.
  - The host gives the address back by itself as soon as its swarm has no manager at it, whatever becomes of the run.
  - A reboot takes the address away too. Where there is more than one manager, the quorum is lost then until this module has given
    it again.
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
      - The IPv4 address. By default, the one by which the swarm in the state directory of this host knows it.
      - It is refused when another host answers at it.
    type: str
  state:
    description:
      - V(present) gives the address to this host, unless it has it already in whatever way.
      - V(absent) takes back an address that was given by this module, unless the swarm still has a manager at it.
    type: str
    choices: [present, absent]
    default: present
  interface:
    description: The interface. By default the one in whose subnet the address lies.
    type: str
  prefix:
    description:
      - Length of the prefix, by default that of the subnet.
      - For an address that lies in no subnet of the interface, such as V(32) where the other hosts have a route to it
        through this host.
    type: int
  hold_timeout:
    description:
      - Seconds for which the host keeps the address in any case. In this time a manager with the address must have been started.
      - A host without systemd keeps it until it is taken back, or until a reboot.
    type: int
    default: 900
  force:
    description: With O(state=absent), remove the address although the swarm still has a manager at it. This can cost the quorum.
    type: bool
    default: false
notes:
  - Needs C(ip) of iproute2, and root.
seealso:
  - module: quorate.swarm.swarm_restore
  - module: quorate.swarm.swarm_node
"""

EXAMPLES = r"""
- name: Give a manager whose host was renumbered its old address again, until it is moved
  quorate.swarm.swarm_address:

- name: Take the address back after the move
  quorate.swarm.swarm_address:
    address: 10.0.0.11
    state: absent
"""

RETURN = r"""
address: {description: The address., returned: success, type: str}
kind:
  description:
    - How this host has the address afterwards, or would have it.
    - V(temporary) - lent by this module. V(permanent) and V(leased) - it has it anyway. V(none) - it has it not.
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
from ..module_utils.host.addresses import HostAddress
from ..module_utils.host.daemon import has_systemd
from ..module_utils.host.temporary_address import HOLD, Loan, take
from ..module_utils.module import Host, run
from ..module_utils.results.address import AddressResult, AddressState
from ..module_utils.state.facts import read_state

ARGUMENTS: dict[str, t.Any] = {
    "address": {"type": "str"},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "interface": {"type": "str"},
    "prefix": {"type": "int"},
    "hold_timeout": {"type": "int", "default": HOLD},
    "force": {"type": "bool", "default": False},
}


def state_of(address: str, assigned: HostAddress | None) -> AddressState:
    if assigned is None:
        return AddressState(address, kind="none", interface=None, prefix=None)
    return AddressState(address, kind=assigned.kind, interface=assigned.interface, prefix=assigned.prefix)


def require_unused(managers: t.Iterable[tuple[str, str]], address: str) -> None:
    """Refuse to take an address from this host while its swarm has a manager at it, which may cost the quorum."""
    for node_id, raft_address in managers:
        if host_of(raft_address) == address:
            raise Refused(
                f"take the address {address} from this host",
                f"the swarm on this host still has the manager {node_id} at it",
                "Let that manager leave and join again at an address of this host first, or set force",
                node_id=node_id,
            )


def ensure_address(host: Host) -> AddressResult:
    """Give the address to this host, or take it back."""
    params = host.params
    facts = read_state(host.state.path, live=True, with_raft=False)
    address = params["address"] or host_of(facts.address or "")
    if not address:
        attempted = "find the address by which a swarm knows this host"
        raise Refused(attempted, "its state directory holds the state of none", "Give the address as address")
    before = after = next((known for known in host.addresses if known.address == address), None)
    if params["state"] == "absent" and before and before.kind == "temporary":
        if not params["force"]:
            require_unused(facts.known_managers, address)
        after = None
        if not host.check:
            take(host.run, before)
    elif params["state"] == "present" and before is None:
        wanted = {"interface": params["interface"], "prefix": params["prefix"], "hold": params["hold_timeout"]}
        loan = Loan(host.run, host.addresses, host.state.path, **wanted)
        loan.prepare(address)
        after = loan.place
        if not has_systemd():
            host.warn("This host has no systemd, so it does not give the address back by itself.")
        if not host.check:
            loan.give()
    state = state_of(address, after)
    return AddressResult(
        **vars(state), changed=before != after, diff={"before": state_of(address, before), "after": state}
    )


def main() -> None:
    run(ensure_address, {**DOCKER, **DAEMON, **ARGUMENTS})


if __name__ == "__main__":
    main()
