# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The network settings of a node, and which of them a host uses when it joins again. Pure."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
import typing as t

from ..errors import Refused


@dataclasses.dataclass(frozen=True)
class NetworkSettings:
    """The address options of C(docker swarm join). An empty one is not set."""

    advertise_address: str = ""
    listen_address: str = ""
    data_path_address: str = ""

    @classmethod
    def from_docker_state(cls, state: t.Mapping[str, t.Any]) -> NetworkSettings:
        """The settings in docker-state.json, where the engine has resolved interface names to addresses."""
        return cls(*(str(state.get(key) or "") for key in ("AdvertiseAddr", "ListenAddr", "DataPathAddr")))

    def as_request(self) -> dict[str, str]:
        """The fields of a request to create or join a swarm."""
        return {
            "AdvertiseAddr": self.advertise_address,
            "ListenAddr": self.listen_address or "0.0.0.0:2377",
            "DataPathAddr": self.data_path_address,
        }

    @property
    def manager_address(self) -> str:
        """Where other nodes reach a manager with these settings: the advertised port defaults to the listen port."""
        host, port = _split(self.advertise_address)
        return _join(host, port or _split(self.listen_address)[1])

    def __str__(self) -> str:
        return ", ".join(f"{name.replace('_', ' ')} {value}" for name, value in vars(self).items() if value)


def settings_for_rejoin(
    given: NetworkSettings, previous: NetworkSettings, own_addresses: t.Collection[str], *, attempted: str
) -> NetworkSettings:
    """Complete the settings that the operator gave with those of the host's previous node.

    A listen or data path address that was the advertised address follows it to a new one. An advertised address that the
    host has lost is left empty, so that the managers detect the current one.

    Raises:
        Refused: The host no longer has its listen or data path address. Docker's default would expose the ports on every
            interface, or send overlay traffic over the wrong network.
    """
    old_host, old_port = _split(previous.advertise_address)
    old_listen_host, old_listen_port = _split(previous.listen_address)
    host, port = _split(given.advertise_address)
    listen_host, listen_port = _split(given.listen_address)

    def leads_here(address: str) -> bool:
        return address in own_addresses or _is_nat_address(address, own_addresses)

    def lost(option: str, address: str) -> Refused:
        cause = f"the host no longer has its {option.replace('_', ' ')} {address}"
        remedy = f"Add the address to the host, or set a new one in the host variable swarm_{option}"
        return Refused(attempted, cause, remedy)

    if not host and (leads_here(old_host) or old_listen_host in own_addresses):
        host = old_host
    if not port and listen_port in ("", old_listen_port):
        port = old_port

    if not listen_host:
        listen_host = host if old_host and old_listen_host == old_host and host in own_addresses else old_listen_host
        if _is_foreign(listen_host, own_addresses):
            raise lost("listen_address", listen_host)
    elif _is_foreign(listen_host, own_addresses):
        cause = f"the listen address {listen_host} is not an address of the host"
        raise Refused(attempted, cause, "Correct the host variable swarm_listen_address")

    data_path = given.data_path_address or previous.data_path_address
    if data_path and not given.data_path_address:
        if data_path == old_host and host:
            data_path = host
        elif not leads_here(data_path):
            raise lost("data_path_address", data_path)
    return NetworkSettings(_join(host, port), _join(listen_host, listen_port or old_listen_port), data_path)


def _is_foreign(listen_host: str, own_addresses: t.Container[str]) -> bool:
    """Whether this is an IP address on which the host cannot listen. The engine resolves the name of an interface."""
    try:
        address = ipaddress.ip_address(listen_host)
    except ValueError:
        return False
    return not address.is_unspecified and str(address) not in own_addresses


def _is_nat_address(address: str, own_addresses: t.Iterable[str]) -> bool:
    """Whether this is a public IPv4 address of a host that has only private ones, as cloud providers set them up."""

    def is_public(text: str) -> bool:
        try:
            return ipaddress.IPv4Address(text).is_global
        except ValueError:
            return False

    return is_public(address) and not any(map(is_public, own_addresses))


def _split(address: str) -> tuple[str, str]:
    """The address or interface, and the port, which is empty when none is given."""
    match = re.fullmatch(r"(\[.*\]|[^:]*):(\d+)", address)
    return (match[1].strip("[]"), match[2]) if match else (address.strip("[]"), "")


def _join(host: str, port: str) -> str:
    if not host or not port:
        return host
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
