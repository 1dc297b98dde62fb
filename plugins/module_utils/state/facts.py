# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a swarm state directory: its identity, key protection and raft position.

Nothing is written and no engine is needed. An unlock key is optional and allows more checks.
"""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
from pathlib import Path

from .. import say
from ..address import host_of
from ..errors import BadArchive, MissingLibrary, SwarmError, WrongKey
from ..file_names import DOCKER_STATE, KNOWN_MANAGERS, NODE_CERTIFICATE, NODE_KEY, RAFT, REQUIRED, ROOT_CA
from ..moment import moment_text
from ..parsing.json_documents import BadJson, parse_json
from ..raft import crc32c
from ..raft import store as raft_store
from . import certificates, node_keys
from .inventory import inventory_of_store, position_facts
from .network_settings import NetworkSettings

Found = t.TypeVar("Found")

_LARGEST = 1 << 20
_ANOTHER = "Use another backup"


@dataclasses.dataclass(frozen=True)
class StateFacts:
    """The content of a state directory. A field is None or empty if its file is missing or unreadable.

    Attributes:
        docker_state: Content of docker-state.json: the addresses and the network settings of the engine.
        known_managers: Node ID and raft address (`IP:port`) of every manager this node knew.
        certificate: The node certificate.
        root_ca_sha256: Hexadecimal SHA-256 of the root CA certificate (DER).
        root_ca_expires: When the root CA certificate expires, ISO 8601 in UTC.
        sealed: Whether the node key is sealed by autolock.
        kek_version: Version index at which the unlock key was adopted.
        raft: Position in the raft log; None for a worker, which has no raft store.
        contents: What the raft store holds, when it was to be decoded and could be.
        key_is_current: Whether the unlock key is the one that the decoded store itself names; None when that was not
            asked. A key that opens the directory is an older one when the rotation had not arrived at this node.
        problems: Why an engine would not start from this directory, or not with what it should hold; the first one is
            the most basic.
        warnings: Findings that do not prevent a start.
    """

    docker_state: t.Mapping[str, t.Any] = dataclasses.field(default_factory=dict)
    known_managers: tuple[tuple[str, str], ...] = ()
    certificate: certificates.Certificate | None = None
    root_ca_sha256: str | None = None
    root_ca_expires: str | None = None
    sealed: bool | None = None
    kek_version: int | None = None
    raft: raft_store.RaftPosition | None = None
    contents: raft_store.RaftContents | None = dataclasses.field(default=None, repr=False)
    key_is_current: bool | None = None
    problems: tuple[SwarmError, ...] = ()
    warnings: tuple[str, ...] = ()

    @property
    def node_id(self) -> str | None:
        return self.certificate.node_id if self.certificate else None

    @property
    def cluster_id(self) -> str | None:
        return self.certificate.cluster_id if self.certificate else None

    @property
    def role(self) -> str | None:
        return self.certificate.role if self.certificate else None

    @property
    def certificate_expires(self) -> str | None:
        """When the node certificate expires. After that, no engine starts from this directory."""
        return self.certificate.not_after if self.certificate else None

    @property
    def autolock(self) -> bool | None:
        """Whether the swarm is autolocked: what its raft store says where it was decoded, else whether the node key is sealed.

        The two differ after a power cut while the node key was temporarily decrypted, or if a change of autolock has
        not reached this manager.
        """
        return self.contents.cluster.autolock if self.contents else self.sealed

    @property
    def network(self) -> NetworkSettings:
        return NetworkSettings.from_docker_state(self.docker_state)

    @property
    def skipped_checks(self) -> list[str]:
        """One message for each library whose absence has prevented a check."""
        errors = {problem.cause: problem for problem in self.problems if isinstance(problem, MissingLibrary)}
        return [str(error) for error in errors.values()]

    @property
    def address(self) -> str | None:
        """The raft address, `IP:port`, or the best available substitute.

        `--advertise-addr` on a forced new cluster changes docker-state.json, but not the address of the raft member
        (docs/development/swarm_behaviour.md, Address of a manager), so the list of known managers goes first.
        """
        own = dict(self.known_managers).get(self.node_id or "")
        return own or self.docker_state.get("AdvertiseAddr") or self.docker_state.get("LocalAddr") or None


def check_state(
    directory: Path, *, unlock_key: bytes | None = None, now: float | None = None, decode: bool = False
) -> StateFacts:
    """Read the state directory of a stopped engine, and raise the first problem that would prevent a start.

    The options are those of read_state().
    """
    facts = read_state(directory, unlock_key=unlock_key, now=now, decode=decode)
    for problem in facts.problems:
        raise problem
    return facts


def read_state(
    directory: Path,
    *,
    unlock_key: bytes | None = None,
    now: float | None = None,
    live: bool = False,
    decode: bool = False,
    with_raft: bool = True,
) -> StateFacts:
    """Read and check a state directory in any condition, and return its facts with all problems found.

    Args:
        directory: The state directory. A missing directory is reported in `problems`.
        unlock_key: The 32 bytes of the unlock key. Given one, a sealed node key must open with it.
        now: Time for the validity of the certificates, in seconds since 1970; the current one by default.
        live: An engine may be writing to it: what looks damaged is read again.
        decode: Also decrypt every record of the raft store, and check its cluster ID against the certificate. A sealed
            node key needs its unlock key for that.
        with_raft: Read and verify the whole raft store, which takes seconds for a large one.
    """
    read = _Reader(directory)
    docker_state = read.file(DOCKER_STATE, parse_docker_state)
    known_managers = read.file(KNOWN_MANAGERS, parse_known_managers)
    certificate = read.file(NODE_CERTIFICATE, certificates.describe)
    node_key = read.file(NODE_KEY, node_keys.parse_node_key)
    root_ca_sha256 = read.file(ROOT_CA, certificates.digest)
    root_ca_expires = read.file(ROOT_CA, certificates.expires) if root_ca_sha256 else None
    raft: raft_store.RaftPosition | None = None
    contents: raft_store.RaftContents | None = None
    if with_raft and (certificate is None or certificate.role == "manager"):
        found = read.raft(node_key if decode else None, unlock_key, attempts=3 if live else 1)
        contents = found if isinstance(found, raft_store.RaftContents) else None
        raft = found.position if isinstance(found, raft_store.RaftContents) else found
    if certificate is not None:
        read.check_certificate(certificate, root_ca_expires, moment_text(time.time() if now is None else now))
    if node_key is not None:
        read.check_key(node_key, certificate, unlock_key, needed=decode)
    if certificate is not None:
        read.check_raft(certificate, raft, contents)
    return StateFacts(
        docker_state=docker_state or {},
        known_managers=known_managers or (),
        certificate=certificate,
        root_ca_sha256=root_ca_sha256,
        root_ca_expires=root_ca_expires,
        sealed=node_key.sealed if node_key else None,
        kek_version=node_key.kek_version if node_key else None,
        raft=raft,
        contents=contents,
        key_is_current=contents.cluster.is_unlocked_by(unlock_key)
        if contents and node_key and node_key.sealed and unlock_key
        else None,
        problems=tuple(read.problems),
        warnings=raft.warnings if raft else (),
    )


class SharedReading:
    """Lets several checks of a running engine's state directory share one pass over its raft log."""

    def __init__(self) -> None:
        self._sound: dict[Path, StateFacts] = {}

    def read(self, directory: Path, *, with_raft: bool, live: bool = False) -> StateFacts:
        """Read a state directory, or reuse the last result. One with problems is not reused: a write in progress may be their cause."""
        if directory in self._sound:
            return self._sound[directory]
        facts = read_state(directory, live=live, with_raft=with_raft)
        if facts.raft and not facts.problems:
            self._sound[directory] = facts
        return facts


class _Reader:
    """Reads and checks the parts of a state directory, and collects their problems."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        self.problems: list[SwarmError] = []

    def _add(
        self, name: str, cause: str, remedy: str = _ANOTHER, kind: type[SwarmError] = BadArchive, **details: t.Any
    ) -> None:
        path = str(self._directory / name)
        self.problems.append(kind(say.text("use {}", path), cause, remedy, path=path, **details))

    def file(self, name: str, parse: t.Callable[[bytes], Found]) -> Found | None:
        """Parse a small file. Records a problem and returns None if it is missing or invalid."""
        try:
            with open(self._directory / name, "rb") as file:
                return parse(file.read(_LARGEST))
        except FileNotFoundError:
            if name in REQUIRED:
                self._add(name, f"it is missing: {REQUIRED[name]}")
        except OSError as error:
            self._add(
                name, say.quoted(error.strerror or error), "Check the permissions; state directories belong to root"
            )
        except SwarmError as error:
            self._add(name, error.cause, error.remedy, type(error), **error.details)
        return None

    def raft(
        self, node_key: node_keys.NodeKey | None, unlock_key: bytes | None, *, attempts: int
    ) -> raft_store.RaftContents | raft_store.RaftPosition | None:
        """Read the raft store, with its contents if the node key is given and opens.

        Without crc32c, that is a problem, but the position is still read: a recovery ranks the managers by it.
        """
        keys = None
        try:
            crc32c.require_crc32c()
            keys = node_keys.raft_keys(node_key, unlock_key) if node_key else None
        except MissingLibrary as error:
            self.problems.append(error)
        except SwarmError:
            pass  # reported by check_key()
        while True:
            attempts -= 1
            try:
                if keys:
                    return raft_store.contents(self._directory, keys)
                if crc32c.HAS_CRC32C:
                    return raft_store.position(self._directory)
                return raft_store.position(self._directory, checksums=False)
            except (BadArchive, MissingLibrary) as error:
                if not attempts or isinstance(error, MissingLibrary):
                    self.problems.append(error)
                    return None
            time.sleep(0.2)

    def check_certificate(
        self, certificate: certificates.Certificate, root_ca_expires: str | None, moment: str
    ) -> None:
        """Check that the certificate chains to the root CA, and that both are valid at this time."""
        with contextlib.suppress(SwarmError, OSError):  # already reported when each file was read
            node, root = ((self._directory / name).read_bytes() for name in (NODE_CERTIFICATE, ROOT_CA))
            if not certificates.is_issued_by(node, root):
                self._add(NODE_CERTIFICATE, f"it was not issued by {ROOT_CA}")
        if moment < certificate.not_before:
            cause = f"it is not valid before {certificate.not_before}, and this host's time is {moment}"
            self._add(NODE_CERTIFICATE, cause, "Set the clock of this host", not_before=certificate.not_before)
        for name, end in ((NODE_CERTIFICATE, certificate.not_after), (ROOT_CA, root_ca_expires or moment)):
            if end < moment:
                cause = f"it expired at {end}, and no engine starts a swarm with an expired certificate"
                self._add(name, cause, "Use a newer backup", expired=end)

    def check_key(
        self,
        node_key: node_keys.NodeKey,
        certificate: certificates.Certificate | None,
        unlock_key: bytes | None,
        *,
        needed: bool,
    ) -> None:
        """Check that the node key can be decrypted, if an unlock key is given or needed, and matches the certificate."""
        if certificate is not None and certificate.role == "manager" and not node_key.has_raft_dek:
            self._add(NODE_KEY, "it has no raft-dek, so the raft store cannot be decrypted")
        elif node_key.sealed and unlock_key is None:
            if needed:
                remedy = "Use the unlock key that was current on this manager when the backup was made"
                self._add(NODE_KEY, "it is encrypted by autolock, and no unlock key was given", remedy, WrongKey)
        else:
            try:
                public_key = node_keys.public_key(node_key, unlock_key)
            except SwarmError as error:
                self._add(NODE_KEY, error.cause, error.remedy, type(error), **error.details)
            else:
                if certificate is not None and public_key != certificate.public_key:
                    self._add(NODE_KEY, f"it does not match {NODE_CERTIFICATE}")

    def check_raft(
        self,
        certificate: certificates.Certificate,
        position: raft_store.RaftPosition | None,
        contents: raft_store.RaftContents | None,
    ) -> None:
        """Check that the raft store belongs to the certificate's swarm and lists this manager."""
        node_id = certificate.node_id
        if contents is not None:
            cluster = contents.cluster_object.id
            if cluster != certificate.cluster_id:
                self._add(RAFT, f"it belongs to swarm {cluster}, the certificate to {certificate.cluster_id}")
            if node_id not in {member.node_id for member in contents.members}:
                self._add(RAFT, f"node {node_id} is not a manager of the swarm in it")
        if position is not None and position.node_id != node_id:
            self._add(RAFT, f"its WAL belongs to node {position.node_id}, the certificate to node {node_id}")


def _malformed(flaw: str) -> BadArchive:
    return BadArchive("", f"{flaw}: an engine would not start at all", _ANOTHER, flaw=flaw)


def parse_docker_state(data: bytes) -> dict[str, t.Any]:
    """Parse docker-state.json, a JSON object (moby/moby daemon/cluster/noderunner.go, nodeStartConfig)."""
    try:
        return dict(parse_json(data, dict, "docker-state.json"))
    except BadJson:
        raise _malformed("it is not a JSON object") from None


def parse_known_managers(data: bytes) -> tuple[tuple[str, str], ...]:
    """Parse state.json, which lists the managers to connect to (moby/swarmkit node/node.go, persistentRemotes)."""
    try:
        managers = parse_json(data, [{"node_id": str, "addr": str}], "state.json")
        return tuple((manager["node_id"], manager["addr"]) for manager in managers)
    except BadJson:
        raise _malformed("it is not a list of managers") from None


def read_cluster_id(directory: Path) -> str | None:
    """Return the ID of the cluster a state directory belongs to; None when there is no certificate that says so."""
    try:
        return certificates.describe((directory / NODE_CERTIFICATE).read_bytes()).cluster_id
    except (SwarmError, OSError):
        return None


def read_network_settings(directory: Path) -> NetworkSettings | None:
    """Return the network settings in a state directory; None when docker-state.json is missing or damaged."""
    state = _Reader(directory).file(DOCKER_STATE, parse_docker_state)
    return None if state is None else NetworkSettings.from_docker_state(state)


def manifest_of(facts: StateFacts, *, unlock_key: bytes | None) -> dict[str, t.Any]:
    """Return the manifest of a decoded state directory, without the backup method, time and file list."""
    contents = facts.contents
    if contents is None:
        raise ValueError("the raft store was not decoded")
    own = next((found for found in contents.of_kind("nodes") if found.id == facts.node_id), None)
    return {
        "cluster": {
            "id": facts.cluster_id,
            "root_ca_sha256": facts.root_ca_sha256,
            "root_ca_expires": facts.root_ca_expires,
        },
        "node": {
            "id": facts.node_id,
            "hostname": own.name if own else "",
            "address": host_of(facts.address or ""),
            "advertise_address": facts.address,
            "certificate_expires": facts.certificate_expires,
        },
        "engine": {"version": own.facts["engine"] if own else ""},
        "autolock": facts.sealed,
        "unlock_key_fingerprint": node_keys.fingerprint(unlock_key) if unlock_key else None,
        "kek_version": facts.kek_version,
        "raft": {**position_facts(contents.position), **({"since": contents.since} if contents.since else {})},
        "inventory": inventory_of_store(contents),
    }
