# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The addresses of this host, and which of them are fixed."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ...errors import SwarmError
from ...parsing.json_documents import BadJson, parse_json
from ..daemon import run_checked
from ..runner import Runner

#: Networks of the engine itself. An address in them is one of a container.
ENGINE_INTERFACES = ("docker0", "docker_gwbridge")
#: The interface of a user-defined bridge network has the start of the network's ID.
USER_BRIDGE = re.compile(r"br-([0-9a-f]{12})")


@dataclasses.dataclass(frozen=True)
class HostAddress:
    """An IP address of an interface of this host, with the length of its prefix.

    Its kind is `permanent`, `leased` when its lifetime is limited, or `temporary` when swarm_address has added it as
    deprecated, so that it is not used as a source address. Other hosts cannot reach an address of the kind `loopback`.
    """

    address: str
    prefix: int
    interface: str
    kind: str
    loopback: bool = False


def is_docker_bridge(interface: str) -> bool:
    return interface in ENGINE_INTERFACES or bool(USER_BRIDGE.fullmatch(interface))


def host_addresses(run: Runner) -> list[HostAddress]:
    """Return every IP address of this host.

    An address with a limited lifetime was leased (DHCP) or formed from a router's advertisement, and the kernel flags
    it as dynamic (ip-address(8)). An infinite lease is indistinguishable from a static address.
    """
    attempted = "read the addresses of this host"
    out = run_checked(run, ["ip", "-json", "address"], attempted=attempted, remedy="Install iproute2")
    try:
        links = parse_json(out, [{"addr_info?": ([dict], None)}], "the reply of ip")
    except BadJson as error:
        raise SwarmError(attempted, "ip -json address printed no JSON", "Install iproute2 4.13 or newer") from error
    addresses = []
    for link in links:
        addresses += [_host_address(link, info) for info in link.get("addr_info") or () if "local" in info]
    return addresses


def _host_address(link: t.Mapping[str, t.Any], info: t.Mapping[str, t.Any]) -> HostAddress:
    """Parse an entry of a link's addr_info in the output of ip."""
    if info.get("deprecated"):
        kind = "temporary"
    elif info.get("dynamic"):
        kind = "leased"
    else:
        kind = "permanent"
    return HostAddress(
        address=info["local"],
        prefix=info.get("prefixlen", 0),
        interface=link.get("ifname", ""),
        kind=kind,
        loopback="LOOPBACK" in link.get("flags", ()),
    )
