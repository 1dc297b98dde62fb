# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Add a manager's old IP address to this host temporarily, and arrange for its automatic removal.

A raft member keeps the address that it joined with, also through a forced new cluster (docs/development/swarm_behaviour.md,
Address of a manager). Several renumbered managers need their old addresses for a quorum, until each has rejoined. So the
address must stay exactly as long as it is needed, even if the run is interrupted. A transient systemd service reads the
engine's manager list from disk, and removes the address when no manager uses it. It does not call the engine, which may
hang. A reboot also removes the address.
"""

from __future__ import annotations

import contextlib
import ipaddress
import shlex
import socket
import typing as t
from pathlib import Path

from ... import say
from ...errors import Refused
from ...file_names import KNOWN_MANAGERS
from ...host.daemon import has_systemd, run_checked, run_in_transient_unit
from ...host.network.addresses import ENGINE_INTERFACES, HostAddress
from ...host.runner import Runner
from ...wait import wait_for
from ..hosts.fence import probe

#: Seconds for which the address stays in any case, because the manager with it is only being started.
DEFAULT_LIFETIME = 900
_ARP = 0x0806


def placement(
    addresses: t.Iterable[HostAddress], address: str, *, interface: str | None, prefix: int | None
) -> HostAddress:
    """Choose the interface and the prefix length for a new address.

    By default these are those of the subnet in which the address lies.

    Raises:
        Refused: The operator has to choose them.
    """
    attempted = f"add the temporary address {address}"
    try:
        wanted = ipaddress.IPv4Address(address)
    except ValueError:
        command = say.command("ip address add ADDRESS/PREFIX dev INTERFACE preferred_lft 0")
        remedy = say.text("Correct it, or add an IPv6 address by hand: {}", command)
        raise Refused(attempted, "it is not an IPv4 address", remedy) from None
    subnets = set()
    for known in addresses:
        if known.loopback or known.interface in ENGINE_INTERFACES or ":" in known.address:
            continue
        network = ipaddress.IPv4Interface(f"{known.address}/{known.prefix}").network
        subnets.add((known.interface, network))
    homes = {(name, subnet.prefixlen) for name, subnet in subnets if wanted in subnet and interface in (None, name)}
    if len(homes) == 1:
        ((interface, length),) = homes
        return HostAddress(address, length if prefix is None else prefix, interface, "temporary")
    if interface is None or prefix is None:
        shown = ", ".join(sorted(f"{name} {subnet}" for name, subnet in subnets)) or "none"
        raise Refused(
            attempted,
            f"the address lies in {'several subnets' if homes else 'no subnet'} of this host, which has {shown}",
            "Use a host in the subnet of the address, or set interface. Also set prefix if the other hosts have a route to the "
            "address through this one",
        )
    return HostAddress(address, prefix, interface, "temporary")


def require_free(run: Runner, place: HostAddress) -> None:
    """Refuse an address that another host has, on the same link or elsewhere."""
    attempted = f"add the temporary address {place.address}"
    entry = ["to", place.address, "dev", place.interface]
    run(["ip", "neighbour", "flush", *entry])
    try:
        send_arp_request(place)
    except OSError as error:
        reason = say.quoted(error.strerror)
        cause = say.text("the check for an address conflict failed on {} ({})", place.interface, reason)
        raise Refused(attempted, cause, "Check that the interface is up, and run the task with become") from error
    peer = probe(place.address, cluster_id="", timeout=2.0)
    known = wait_for(
        lambda: run(["ip", "neighbour", "show", *entry])[1],
        lambda known: "INCOMPLETE" not in known,  # the kernel asks for three seconds
        attempted=f"check for other hosts at {place.address}",
        timeout=10,
    )
    if "lladdr" in known:
        answer = f"a host on {place.interface} with the MAC address {known.split('lladdr')[1].split()[0]}"
    elif peer.state != "silent":
        answer = say.text("port 2377 there ({})", peer.detail)
    else:
        return
    raise Refused(
        attempted,
        say.text("another host has it: {} answers", answer),
        "Shut that host down, or remove the address from it. If a router answers for every address (proxy ARP), assign the "
        "address through your network's configuration",
    )


def send_arp_request(place: HostAddress) -> None:
    """Trigger an ARP request for the address. Packet filters do not hide a host from ARP."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as link:
        link.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, place.interface.encode())
        link.setsockopt(socket.SOL_SOCKET, socket.SO_DONTROUTE, 1)
        link.sendto(b"", (place.address, 9))


def announce(place: HostAddress) -> None:
    """Tell all hosts on the link that this one has the address now, so that they forget the MAC address of another.

    This is an ARP request for its own address (RFC 5227).
    """
    with contextlib.suppress(OSError), socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((place.interface, _ARP))
        own = socket.inet_aton(place.address)
        request = b"\0\1\x08\0\6\4\0\1" + link.getsockname()[4] + own + bytes(6) + own
        link.sendto(request, (place.interface, _ARP, 0, 0, b"\xff" * 6))


class TemporaryAddress:
    """An address to add to this host temporarily, unless the host already has it.

    Args:
        run: Runs a command and returns (rc, stdout, stderr). Never through a shell.
        addresses: The addresses of this host.
        state_directory: The swarm state directory of its engine.
        interface: The interface that the operator wants, or None.
        prefix: The prefix length that the operator wants, or None.
        hold: Seconds for which the host keeps it in any case.

    Attributes:
        place: The interface and prefix that prepare() has chosen; None if the host already has the address.
    """

    def __init__(
        self,
        run: Runner,
        addresses: t.Sequence[HostAddress],
        state_directory: Path,
        *,
        interface: str | None,
        prefix: int | None,
        hold: int,
    ) -> None:
        self._run = run
        self._addresses = addresses
        self._managers = state_directory / KNOWN_MANAGERS
        self._interface = interface
        self._prefix = prefix
        self._hold = hold
        self.place: HostAddress | None = None

    def prepare(self, address: str) -> None:
        """Check that the address can be added to this host, and choose its interface and prefix.

        Raises:
            Refused: Another host has it, or no interface of this host fits it.
        """
        if address not in {known.address for known in self._addresses}:
            place = placement(self._addresses, address, interface=self._interface, prefix=self._prefix)
            require_free(self._run, place)
            self.place = place

    def add(self) -> None:
        """Add the prepared address. The removal service starts first, so the address is never left without it."""
        if self.place is None:
            return
        attempted = f"add the temporary address {self.place.address}"
        if has_systemd():
            unit = _removal_unit(self.place)
            named = shlex.quote(f'"{self.place.address}:')
            script = (
                f"sleep {self._hold}; while grep -qF {named} {shlex.quote(str(self._managers))}; do sleep 30; done; "
                f"{shlex.join(_command('delete', self.place))} || :"
            )
            self._run(["systemctl", "stop", f"{unit}.service"])  # left by a run that was cut off here
            run_in_transient_unit(self._run, unit, script, attempted=attempted)
        run_checked(self._run, [*_command("replace", self.place), "preferred_lft", "0"], attempted=attempted)
        announce(self.place)


def remove_address(run: Runner, place: HostAddress) -> None:
    """Remove a temporary address."""
    if has_systemd():
        run(["systemctl", "stop", f"{_removal_unit(place)}.service"])
    run_checked(run, _command("delete", place), attempted=f"remove the address {place.address} from this host")


def _removal_unit(place: HostAddress) -> str:
    """Return the name of the transient systemd service that removes an address."""
    return f"quorate-swarm-address-{place.address}"


def _command(action: str, place: HostAddress) -> list[str]:
    return ["ip", "address", action, f"{place.address}/{place.prefix}", "dev", place.interface]
