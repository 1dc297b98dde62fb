# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the damaged certificates and state files of a node, and make their replacements."""

from __future__ import annotations

import base64
import dataclasses
import json
import time
import typing as t

from ... import say
from ...address import host_of, split_address
from ...errors import BadArchive, Refused
from ...file_names import DOCKER_STATE, KNOWN_MANAGERS, NODE_CERTIFICATE, ROOT_CA
from ...host.network.addresses import ENGINE_INTERFACES, HostAddress
from ...moment import has_expired, moment_text
from ...raft.objects import StoreObject
from ...raft.store import RaftMember
from ...results.repair import Damage
from ...state import certificates
from ...state.network_settings import NetworkSettings
from .root_ca import valid_certificate
from .stored import ATTEMPTED, StoredState

#: The content of each file to write, by its name in the state directory. docker-state.json comes last.
Replacements = dict[str, bytes]

_WRITE_ROOT = "write the root CA certificate from the raft store"
_REISSUE = "issue a new certificate for the same node and key"


@dataclasses.dataclass(frozen=True)
class RepairSource:
    """The sources of replacement files: a manager's own raft store, or what a manager has told a worker."""

    root_ca: bytes
    issue: t.Callable[[], bytes]
    address: str  #: with the port for a manager
    managers: t.Mapping[str, str]
    connects_to: str = ""  #: the manager that a worker connects to first

    @classmethod
    def of_store(cls, stored: StoredState) -> RepairSource:
        member = t.cast(RaftMember, stored.member)

        def issue() -> bytes:
            return issue_certificate(stored, member.node_id, "manager", t.cast(bytes, stored.public_key))

        return cls(valid_certificate(stored), issue, member.address, stored.managers)

    @classmethod
    def of_identity(cls, identity: t.Mapping[str, t.Any], stored: StoredState) -> RepairSource:
        """Parse the option worker_identity. Raises Refused unless it is complete and made for this node's key."""
        remedy = "Pass this worker's entry in the result of swarm_worker_identity, run outside check mode"
        try:
            managers = {str(manager["id"]): str(manager["address"]) for manager in identity["managers"]}
            root_ca = base64.b64decode(identity["root_ca"])
            certificate = base64.b64decode(identity["certificate"])
            source = cls(root_ca, lambda: certificate, str(identity["address"]), managers, min(managers.values()))
            is_own = certificates.describe(certificate).public_key == stored.public_key
            if is_own and certificates.is_issued_by(certificate, root_ca):
                return source
        except (KeyError, TypeError, ValueError, BadArchive):
            raise Refused(ATTEMPTED, "worker_identity is incomplete or malformed", remedy) from None
        raise Refused(ATTEMPTED, "the certificate in worker_identity is not for this node", remedy)


def issue_certificate(stored: StoredState, node_id: str, role: str, public_key: bytes) -> bytes:
    """Issue a node certificate with the CA in a manager's raft store. Raises Refused if that CA cannot sign."""
    cluster = stored.cluster
    now = time.time()
    if not cluster.root_ca_key:
        cause = "the swarm has an external certificate authority, so its key is not in the raft store"
        raise Refused("issue a node certificate", cause, f"Let that authority sign a new {NODE_CERTIFICATE}")
    return certificates.issue(
        cluster_id=t.cast(StoreObject, stored.cluster_object).id,
        node_id=node_id,
        role=role,
        public_key=public_key,
        ca_certificate=cluster.root_ca_certificate,
        ca_key=cluster.root_ca_key,
        now=now,
        lifetime=cluster.certificate_lifetime,
    )


def is_expired(stored: StoredState) -> bool:
    return stored.certificate.value is not None and has_expired(stored.certificate.value.not_after, time.time())


def trusts_expired_root(stored: StoredState) -> bool:
    return has_expired(stored.root_ca.value, time.time())


def require_clock(stored: StoredState) -> None:
    """Refuse a certificate from the future: the clock is wrong, not the file."""
    certificate = stored.certificate.value
    now = moment_text(time.time())
    if certificate is not None and now < certificate.not_before:
        cause = f"its certificate is not valid before {certificate.not_before}, and its time is {now}"
        raise Refused(ATTEMPTED, cause, "Set the clock of this host", of_host=True)


def file_damage(stored: StoredState) -> t.Iterator[Damage]:
    """Yield the damage in the certificates and the two JSON files."""
    if stored.root_ca.problem:
        yield Damage("certificate", str(stored.root_ca), _WRITE_ROOT)
    elif trusts_expired_root(stored):
        yield Damage("certificate", f"{stored.root_ca.path} expired at {stored.root_ca.value}", _WRITE_ROOT)
    problem = _certificate_problem(stored, stored.root_ca.content if stored.root_ca.value else b"")
    if problem:
        yield Damage("certificate", say.text("{} {}", stored.certificate.path, problem), _REISSUE)
    if stored.known_managers.problem and stored.known_managers.exists:  # an engine does without the file
        yield Damage("state_file", str(stored.known_managers), "write state.json from the list of managers")
    if stored.docker_state.problem:
        yield Damage(
            "state_file", str(stored.docker_state), "write docker-state.json from the node's address and the inventory"
        )
    elif stored.is_suspended:
        message = f"an unfinished repair has renamed {DOCKER_STATE}, so the engine ignores {stored.directory}"
        yield Damage("state_file", message, "put the file back")


def _certificate_problem(stored: StoredState, root_ca: bytes) -> str:
    certificate = stored.certificate.value
    if certificate is None:
        return stored.certificate.problem
    if is_expired(stored):
        return f"expired at {certificate.not_after}"
    if root_ca and not certificates.is_issued_by(stored.certificate.content, root_ca):
        return f"was not issued by {ROOT_CA}"
    if stored.can_decrypt and stored.public_key != certificate.public_key:
        return "does not match the node key"
    return ""


def replacements(
    stored: StoredState,
    source: RepairSource,
    *,
    given: NetworkSettings,
    addresses: t.Sequence[HostAddress],
    went_back: bool,
) -> Replacements:
    """Build the files that replace the damaged ones.

    Args:
        stored: The state.
        source: What is known of the node.
        given: The network settings of the inventory, for a lost docker-state.json.
        addresses: Those of this host.
        went_back: Whether the repaired store may have another root CA and other managers than the files.
    """
    files: Replacements = {}
    root_ca = stored.root_ca.content if stored.root_ca.value and not trusts_expired_root(stored) else b""
    if root_ca != source.root_ca and (went_back or not root_ca or _certificate_problem(stored, root_ca)):
        root_ca = files[ROOT_CA] = source.root_ca
    if _certificate_problem(stored, root_ca):
        files[NODE_CERTIFICATE] = source.issue()
    if stored.known_managers.problem or went_back:
        managers = [{"node_id": node_id, "addr": address} for node_id, address in sorted(source.managers.items())]
        files[KNOWN_MANAGERS] = json.dumps(managers).encode()
    if stored.docker_state.problem:
        files[DOCKER_STATE] = json.dumps(docker_state(source, given, addresses)).encode()
    elif stored.is_suspended:
        files[DOCKER_STATE] = stored.docker_state.content
    return files


def docker_state(source: RepairSource, given: NetworkSettings, addresses: t.Sequence[HostAddress]) -> dict[str, str]:
    """Return a new docker-state.json. It always has `LocalAddr`, because the engine would otherwise need a default route."""

    def resolved(setting: str, port: int) -> str:
        """Turn an inventory setting, which may name an interface or omit the port, into the IP:port that the engine stores."""
        name, given_port = split_address(setting)
        ip = next((known.address for known in addresses if known.interface == name), name)
        return f"{f'[{ip}]' if ':' in ip else ip}:{given_port if setting.endswith(f':{given_port}') else port}"

    advertised = source.address if not source.connects_to else given.advertise_address or source.address
    advertised = resolved(advertised, split_address(source.address)[1])
    listen = resolved(given.listen_address or "0.0.0.0", split_address(advertised)[1])
    own = [known.address for known in addresses if not known.loopback and known.interface not in ENGINE_INTERFACES]
    return {
        "LocalAddr": next((ip for ip in (host_of(listen), host_of(advertised), *own) if ip in own), ""),
        "RemoteAddr": source.connects_to,
        "ListenAddr": listen,
        "AdvertiseAddr": advertised,
        "DataPathAddr": host_of(resolved(given.data_path_address, 0)) if given.data_path_address else "",
    }
