#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_quorum
short_description: Check the quorum of a swarm
version_added: 0.1.0
description:
  - Checks the quorum, and fails with a list of all problems and their remedies.
  - The check passes when there is a leader, all managers are reachable, no node is in state V(unknown), and all
    requested conditions hold. It fails on any host that is not a manager with a quorum.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.timeouts.settle
  - quorate.swarm.attributes
options:
  stopping:
    description: Nodes that are about to stop, by ID or by unique host name. The quorum must hold without them.
    type: list
    elements: str
    default: []
  minimum_fault_tolerance:
    description: Number of manager failures that the swarm must tolerate now, before the nodes in O(stopping) stop.
    type: int
  require_odd:
    description: Require an odd number of managers. An even number tolerates no more failures than one manager fewer.
    type: bool
    default: false
  zone_label:
    description:
      - Node label that names the zone of a node. The managers must be spread as evenly as possible over all zones, such as 2-2-1
        over three, and the quorum must survive the loss of any zone.
    type: str
  require_static_addresses:
    description:
      - Require this manager's advertised address to be a static address of this host, not a DHCP lease.
      - Addresses are read with C(ip), so O(docker_host) must be the local engine.
    type: bool
    default: false
  expected_address:
    description:
      - The address that this manager should have, as in the inventory. It implies O(require_static_addresses).
      - A public address of a host that has only private ones is taken for its address behind NAT.
    type: str
  report_only:
    description: Return the verdict without failing.
    type: bool
    default: false
seealso:
  - module: quorate.swarm.swarm_info
  - name: Administer and maintain a swarm of Docker Engines
    description: How many managers to have, and how to spread them, in Docker's documentation.
    link: https://docs.docker.com/engine/swarm/admin_guide/
"""

EXAMPLES = r"""
- name: Read the node ID
  quorate.swarm.swarm_info:
  register: swarm

# Each manager is checked as if it were the only one to stop. A play that stops them needs serial: 1.
- name: Check that this manager can be stopped safely
  quorate.swarm.swarm_quorum:
    stopping: ["{{ swarm.node.id }}"]

- name: Check the number, zones and addresses of the managers
  quorate.swarm.swarm_quorum:
    minimum_fault_tolerance: 1
    require_odd: true
    zone_label: zone
    expected_address: "{{ swarm_advertise_address }}"
"""

RETURN = r"""
verdict:
  description: The result of the checks.
  returned: always, unless the engine cannot be queried
  type: dict
  contains:
    ok: {description: Whether all checks passed., type: bool}
    reasons:
      description: The problems found.
      type: list
      elements: dict
      contains:
        code:
          description:
            - Machine-readable identifier.
            - From the health of the quorum, V(no_leader), V(quorum_lost), V(stale_manager), V(managers_unreachable)
              or V(nodes_unknown).
            - From the checks, V(stop_loses_quorum), V(unknown_node), V(ambiguous_node), V(fault_tolerance_too_low),
              V(even_managers), V(zone_unknown), V(zones_uneven), V(zone_holds_majority), V(address_not_on_host),
              V(address_dynamic) or V(address_not_expected).
            - From an engine that cannot list the nodes, V(not_a_manager), V(locked), V(quorum_lost), V(unsettled) or V(unreachable).
          type: str
        message: {description: "What is wrong, with the numbers and the nodes.", type: str}
        remedy: {description: How to fix it., type: str}
  sample:
    ok: false
    reasons:
      - code: stop_loses_quorum
        message: with m2 (x1n8lbvdvhs6zbzmrs7sbk1gh) down, 1 of 3 managers are reachable, 2 are needed
        remedy: Stop fewer managers at once, or add managers
state:
  description: The state of this host in the swarm, as RV(quorate.swarm.swarm_info#module:state).
  returned: always, unless the engine cannot be queried
  type: str
  sample: manager
quorum:
  description: The quorum, as RV(quorate.swarm.swarm_info#module:quorum). Null if unknown.
  returned: always, unless the engine cannot be queried
  type: dict
zones:
  description: How the managers are spread over zones. Null without O(zone_label), or when the nodes cannot be listed.
  returned: always, unless the engine cannot be queried
  type: dict
  contains:
    label: {description: The node label., type: str}
    zones:
      description: The zones.
      type: list
      elements: dict
      contains:
        zone: {description: Name of the zone., type: str}
        managers: {description: Node IDs of its managers., type: list, elements: str}
    spread: {description: "Managers per zone, largest first.", type: list, elements: int, sample: [2, 1, 0]}
    ideal_spread: {description: The most even spread., type: list, elements: int, sample: [1, 1, 1]}
error:
  description: Error kind, such as V(refused) when a check fails.
  returned: failure
  type: str
error_details:
  description: Machine-readable error details.
  returned: failure
  type: dict
"""

import typing as t

from ..module_utils import say
from ..module_utils.argspec import DOCKER, SETTLE
from ..module_utils.engine.model import Node
from ..module_utils.engine.quorum import ideal_spread, managers_by_zone, managers_of, stop_warnings
from ..module_utils.engine.survey import survey
from ..module_utils.engine.verdict import verdict
from ..module_utils.errors import Refused
from ..module_utils.module import Host, run
from ..module_utils.operations.hosts.forwarding import own_addresses
from ..module_utils.results.quorum import QuorumResult, QuorumVerdict, Zone, ZoneLayout

ARGUMENTS: dict[str, t.Any] = {
    "stopping": {"type": "list", "elements": "str", "default": []},
    "minimum_fault_tolerance": {"type": "int"},
    "require_odd": {"type": "bool", "default": False},
    "zone_label": {"type": "str"},
    "require_static_addresses": {"type": "bool", "default": False},
    "expected_address": {"type": "str"},
    "report_only": {"type": "bool", "default": False},
}


def check(host: Host) -> QuorumResult:
    params = host.params
    addresses = None
    found = survey(host.engine, timeout=params["settle_timeout"], settled=True)
    if params["require_static_addresses"] or params["expected_address"]:
        manager = found.this_node.manager if found.this_node else None
        addresses = own_addresses(host, [manager.address] if manager else [], declared=params["expected_address"] or "")
    names = ("stopping", "minimum_fault_tolerance", "require_odd", "zone_label", "expected_address")
    reasons = list(verdict(found, **{name: params[name] for name in names}, host_addresses=addresses))
    for doubt in stop_warnings(found.nodes, params["stopping"]):
        host.warn(doubt)
    result = QuorumResult(
        state=found.state,
        verdict=QuorumVerdict(ok=not reasons, reasons=reasons),
        quorum=found.health,
        zones=zone_layout(found.nodes, params["zone_label"]) if found.health and params["zone_label"] else None,
    )
    if reasons and not params["report_only"]:
        host.report(result)
        lines = say.join("", (say.text("\n- {}. {}.", reason.message, reason.remedy) for reason in reasons))
        raise Refused("pass the quorum check", lines)
    return result


def zone_layout(nodes: t.Collection[Node], label: str) -> ZoneLayout:
    zones = managers_by_zone(nodes, label)
    described = []
    for zone, managers in zones.items():
        described.append(Zone(zone, [node.id for node in managers]))
    return ZoneLayout(
        label=label,
        zones=described,
        spread=sorted(map(len, zones.values()), reverse=True),
        ideal_spread=ideal_spread(len(managers_of(nodes)), len(zones)),
    )


def main() -> None:
    run(check, {**DOCKER, **SETTLE, **ARGUMENTS})


if __name__ == "__main__":
    main()
