# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Known defects of Docker Engine releases, and which of them affect a given swarm.

docs/reference/engine_defects.md is generated from DEFECTS.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ..errors import Refused
from .model import Node, version_tuple


@dataclasses.dataclass(frozen=True)
class Defect:
    """A defect of some releases.

    Attributes:
        id: Stable identifier, used in swarm_accepted_findings.
        versions: Affected ranges, each as the first affected and the first fixed version, which is empty if there is none.
        severity: `error`, `warning` or `info`.
        consequence: What happens, as a sentence without a full stop.
        remedy: What to do about it, likewise.
        source: URL of the upstream report.
        seen: Date on which the source was checked.
        only_managers: Whether the engines of workers do not matter.
        needs: Further conditions, as names of Profile flags.
        on_joining: Whether it is triggered when a node becomes a manager.
    """

    id: str
    versions: tuple[tuple[str, str], ...]
    severity: str
    consequence: str
    remedy: str
    source: str
    seen: str
    only_managers: bool = False
    needs: tuple[str, ...] = ()
    on_joining: bool = False

    def has(self, version: str) -> bool:
        """Whether an engine of this version is affected."""
        number = version_tuple(version)
        return any(
            version_tuple(first) <= number and (not fixed or number < version_tuple(fixed))
            for first, fixed in self.versions
        )


DEFECTS = (
    Defect(
        "snapshot_corrupted",
        versions=(("29.1.0", "29.5.0"),),
        severity="warning",
        consequence="when another manager joins or is promoted, the leader sends it a corrupted raft snapshot, or crashes "
        "repeatedly, because the snapshot is larger than 4 MiB",
        remedy="Upgrade all managers to engine 29.5.0 or newer before adding a manager",
        source="https://github.com/moby/swarmkit/issues/3231",
        seen="2026-12-17",
        only_managers=True,
        needs=("large_snapshot",),
        on_joining=True,
    ),
    Defect(
        "encrypted_networks_split",
        versions=(("25.0.13", "25.0.15"), ("28.2.2", "28.3.0"), ("29.0.0", "29.2.1")),
        severity="error",
        consequence="encrypted overlay networks pass no traffic between these engines and all others",
        remedy="Upgrade all nodes to engine 29.2.1 or newer in one run",
        source="https://github.com/moby/moby/pull/51951",
        seen="2026-12-17",
        needs=("encrypted_networks", "mixed_engines"),
    ),
    Defect(
        "names_lost_after_outage",
        versions=(("29.0.0", "29.8.0"),),
        severity="warning",
        consequence="after a node was cut off for 10 to 30 s, the names of its services may not resolve on other nodes "
        "until their tasks are replaced",
        remedy="Upgrade all nodes to engine 29.8.0 or newer",
        source="https://github.com/moby/moby/issues/53141",
        seen="2026-12-26",
    ),
    Defect(
        "local_image_rejected",
        versions=(("29.6.0", "29.7.0"),),
        severity="warning",
        consequence="a node can reject a task although it has the image, such as a restored one, if the registry answers "
        '"unauthorized"',
        remedy="Upgrade all nodes to engine 29.7.0 or newer",
        source="https://github.com/moby/moby/pull/53212",
        seen="2026-12-29",
    ),
    Defect(
        "cve_2026_115539",
        versions=(("23.0.0", "29.9.3"),),
        severity="warning",
        consequence="shortly after a leader change, anyone with the certificate and key of a worker can get the certificate of a "
        "manager (CVE-2026-115539)",
        remedy="Upgrade the managers to engine 29.9.3 or newer",
        source="https://www.cve.org/CVERecord?id=CVE-2026-115539",
        seen="2026-12-17",
        only_managers=True,
    ),
    Defect(
        "cve_2026_92542",
        versions=(("0", "25.0.19"), ("26.0.0", "29.8.2")),
        severity="warning",
        consequence="any user of a node can inject frames into encrypted overlay networks (CVE-2026-92542)",
        remedy="Upgrade all nodes to engine 29.8.2 or newer",
        source="https://www.cve.org/CVERecord?id=CVE-2026-92542",
        seen="2026-12-17",
        needs=("encrypted_networks",),
    ),
    Defect(
        "cve_2026_115538",
        versions=(("0", "29.9.3"),),
        severity="info",
        consequence="if firewalld deletes the engine's rules, encrypted overlay networks are neither encrypted nor "
        "protected from spoofing any more (CVE-2026-115538)",
        remedy="Upgrade nodes with firewalld to engine 29.9.3 or newer",
        source="https://www.cve.org/CVERecord?id=CVE-2026-115538",
        seen="2026-12-17",
        needs=("encrypted_networks",),
    ),
    Defect(
        "old_clients_refused",
        versions=(("29.0.0", ""),),
        severity="info",
        consequence="by default, the engine refuses clients that use an API version below 1.40 (1.44 before engine 29.3.0), "
        "such as Traefik before 2.11.31 or 3.6.1",
        remedy='Upgrade these clients, or set "min-api-version": "1.24" in daemon.json',
        source="https://github.com/moby/moby/pull/52067",
        seen="2026-12-17",
        needs=("socket_clients",),
    ),
    Defect(
        "left_but_locked",
        versions=(("0", "29.5.0"),),
        severity="info",
        consequence="on a host that has left this autolocked swarm, a new swarm may be refused as locked",
        remedy="Restart the engine of that host, or upgrade it to 29.5.0 or newer",
        source="https://github.com/moby/moby/pull/52479",
        seen="2026-12-17",
        needs=("autolock",),
    ),
    Defect(
        "services_not_listed",
        versions=(("0", "20.10.0"),),
        severity="warning",
        consequence="managers with newer engines cannot list the services while the leader runs this version",
        remedy="Upgrade the remaining managers, the leader last",
        source="https://github.com/docker/cli/issues/2875",
        seen="2026-12-17",
        only_managers=True,
        needs=("mixed_engines",),
    ),
)

#: The first API version with Swarm, and the lowest minimum that engines since 26.0 can be given.
OLDEST_API = "1.24"


def default_min_api(version: str) -> str:
    """Return the oldest API version with Swarm that an engine accepts (moby daemon/config, defaultMinAPIVersion)."""
    if version_tuple(version) < (29,):
        return OLDEST_API
    return "1.44" if version_tuple(version) < (29, 3) else "1.40"


#: A raft snapshot above this is sent in parts (moby/swarmkit manager/state/raft/transport/peer.go, GRPCMaxMsgSize).
_ONE_MESSAGE = 4 << 20


@dataclasses.dataclass(frozen=True)
class Profile:
    """The properties of a swarm that decide which defects affect it.

    Attributes:
        managers: Engine versions of the managers.
        workers: Engine versions of the workers.
        snapshot_size: Bytes of its raft snapshot.
        encrypted_networks: Whether it has overlay networks that are encrypted.
        autolock: Whether autolock is on.
        socket_clients: Whether a service mounts the Docker socket.
    """

    managers: t.Sequence[str]
    workers: t.Sequence[str]
    snapshot_size: int = 0
    encrypted_networks: bool = False
    autolock: bool = False
    socket_clients: bool = False

    @classmethod
    def of(
        cls,
        nodes: t.Iterable[Node],
        *,
        snapshot_size: int = 0,
        encrypted_networks: bool = False,
        autolock: bool = False,
        socket_clients: bool = False,
    ) -> Profile:
        """Return the profile of a swarm with these nodes. Nodes that are down are ignored."""
        up = [node for node in nodes if node.engine_version and node.state != "down"]
        return cls(
            managers=sorted({node.engine_version for node in up if node.manager}),
            workers=sorted({node.engine_version for node in up if not node.manager}),
            snapshot_size=snapshot_size,
            encrypted_networks=encrypted_networks,
            autolock=autolock,
            socket_clients=socket_clients,
        )

    def with_engine(self, version: str) -> Profile:
        """Return the profile that the swarm has while its engines are upgraded to a version."""
        return dataclasses.replace(self, managers=[*self.managers, version], workers=[*self.workers, version])

    @property
    def large_snapshot(self) -> bool:
        """Whether the swarm's raft snapshot is so large that it is sent in parts."""
        return self.snapshot_size > _ONE_MESSAGE

    def engines_with(self, defect: Defect) -> list[str]:
        """Return the engine versions that have a defect; empty if it does not affect the swarm."""
        versions = {*self.managers, *(() if defect.only_managers else self.workers)}
        found = sorted(version for version in versions if defect.has(version))
        is_met = {"mixed_engines": len(found) < len(versions)}
        return found if all(is_met.get(need) or getattr(self, need, False) for need in defect.needs) else []


def defects_of(profile: Profile) -> list[Defect]:
    """Return the known defects that affect a swarm now."""
    return [defect for defect in DEFECTS if profile.engines_with(defect)]


def defects_of_upgrade(profile: Profile, version: str) -> list[Defect]:
    """Return the known defects that would affect a swarm during or after an upgrade of all its engines.

    Defects that already affect it are left out, because they are no reason against the upgrade.
    """
    now = defects_of(profile)
    return [defect for defect in defects_of(profile.with_engine(version)) if defect not in now]


def require_joinable(attempted: str, profile: Profile) -> None:
    """Refuse to add a manager if a known engine defect would then damage the swarm.

    Args:
        attempted: The operation, for the error message.
        profile: The swarm without that node.

    Raises:
        Refused: With the defect.
    """
    for defect in defects_of(profile):
        if defect.on_joining:
            raise Refused(attempted, defect.consequence, f"{defect.remedy} ({defect.source})", defect=defect.id)
