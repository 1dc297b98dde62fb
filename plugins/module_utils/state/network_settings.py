# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The network settings of a node, and which of them a host uses when it joins again or moves. Pure."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
import typing as t

from ..errors import Refused
from ..host.network.own_addresses import OwnAddresses, is_ip_address, may_be_nat


@dataclasses.dataclass(frozen=True)
class NetworkSettings:
    """The address options of `docker swarm join`. An empty one is not set."""

    advertise_address: str = ""
    listen_address: str = ""
    data_path_address: str = ""

    @classmethod
    def from_docker_state(cls, state: t.Mapping[str, t.Any]) -> NetworkSettings:
        """Return the settings in docker-state.json, where the engine has resolved interface names to addresses."""
        return cls(*(str(state.get(key) or "") for key in ("AdvertiseAddr", "ListenAddr", "DataPathAddr")))

    def as_request(self) -> dict[str, str]:
        """Return the fields of a request to create or join a swarm."""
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
    given: NetworkSettings, previous: NetworkSettings, own: OwnAddresses, *, attempted: str
) -> NetworkSettings:
    """Return the network settings for a rejoin: the operator's, completed with those of the host's previous node.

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

    own_addresses = own.on_interfaces

    def leads_here(address: str) -> bool:
        return address in own or may_be_nat(address, own_addresses)  # its previous node has declared it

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
        elif is_ip_address(data_path) and not leads_here(data_path):
            raise lost("data_path_address", data_path)
    return NetworkSettings(_join(host, port), _join(listen_host, listen_port or old_listen_port), data_path)


@dataclasses.dataclass(frozen=True)
class Relocation:
    """The addresses that a manager's state gets before an engine starts from it."""

    previous: str  #: its raft address so far, IP:port
    network: NetworkSettings  #: the advertise address is its raft address from now on
    local_address: str  #: of an interface; the engine binds overlay traffic to it

    @property
    def address(self) -> str:
        return self.network.advertise_address

    @property
    def moves(self) -> bool:
        """Whether the raft address changes, and not only the addresses that the engine binds to."""
        return self.address != self.previous


def new_raft_address(raft_address: str, given: NetworkSettings, own: OwnAddresses, *, attempted: str) -> str:
    """Choose a manager's raft `IP:port`: the given one, else its present one if that leads here, else the host's.

    Raises:
        Refused: The given address does not lead to the host, or the host has several.
    """
    old_host, old_port = _split(raft_address)
    host, port = _split(given.manager_address)
    host = own.of_interface(host)
    if host and host not in own:
        raise Refused(
            attempted,
            f"its advertise address {host} does not lead to this host, which has {', '.join(own.on_interfaces)}",
            "Correct the host variable swarm_advertise_address. Behind NAT, forward port 2377 of that address to this host",
        )
    host = host or (old_host if old_host in own else own.choose(near=old_host))
    if not host:
        cause = f"its new address cannot be determined: this host has {', '.join(own.on_interfaces) or 'none'}"
        raise Refused(attempted, cause, "Set the host variable swarm_advertise_address")
    return _join(host, port or old_port or "2377")


def relocation_of(
    docker_state: t.Mapping[str, t.Any],
    previous: str,
    address: str,
    given: NetworkSettings,
    own: OwnAddresses,
    *,
    attempted: str,
) -> Relocation | None:
    """Choose a manager's network settings on this host, where its raft address changes from `previous` to `address`.

    Returns: None if the address stays, and the host has all that the engine binds to.

    Raises:
        Refused: As settings_for_rejoin() does; or the host is behind NAT and has several addresses.
    """
    old = NetworkSettings.from_docker_state(docker_state)
    old_local = str(docker_state.get("LocalAddr") or "")
    old_listen_host, old_listen_port = _split(old.listen_address)
    assigned = own.on_interfaces
    host = _split(address)[0]
    if address == previous and not any(_is_foreign(bound, assigned) for bound in (old_listen_host, old_local)):
        return None
    listen_host, listen_port = _split(given.listen_address)
    listen_host = own.of_interface(listen_host)
    candidates = (listen_host, old_listen_host, host, old_local, own.choose(near=old_local))
    local = next((candidate for candidate in candidates if candidate in assigned), "")
    if not local:
        cause = f"{host} is behind NAT, and it is not clear to which of this host's addresses it leads"
        raise Refused(attempted, cause, "Set the host variable swarm_listen_address")
    if not listen_host and host not in assigned and _is_foreign(old_listen_host, assigned):
        listen_host = local  # behind NAT, a manager listens on the private address
    if not listen_port and _split(address)[1] != _split(previous)[1] == old_listen_port:
        listen_port = _split(address)[1]
    wanted = NetworkSettings(address, _join(listen_host, listen_port), own.of_interface(given.data_path_address))
    before = dataclasses.replace(
        old,
        advertise_address=previous,
        listen_address=_join(old_listen_host or "0.0.0.0", listen_port or old_listen_port or "2377"),
    )
    network = settings_for_rejoin(wanted, before, own, attempted=attempted)
    if not is_ip_address(_split(network.listen_address)[0]):
        cause = f"the listen address {listen_host} is neither an IP address nor an interface with one"
        raise Refused(attempted, cause, "Correct the host variable swarm_listen_address")
    return Relocation(previous, network, local)


def _is_foreign(listen_host: str, own_addresses: t.Container[str]) -> bool:
    """Whether `listen_host` is an IP address on which the host cannot listen. The engine resolves the name of an interface."""
    try:
        address = ipaddress.ip_address(listen_host)
    except ValueError:
        return False
    return not address.is_unspecified and str(address) not in own_addresses


def _split(address: str) -> tuple[str, str]:
    """Split an address or interface from its port, which is empty when none is given."""
    match = re.fullmatch(r"(\[.*\]|[^:]*):(\d+)", address)
    return (match[1].strip("[]"), match[2]) if match else (address.strip("[]"), "")


def _join(host: str, port: str) -> str:
    if not host or not port:
        return host
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
