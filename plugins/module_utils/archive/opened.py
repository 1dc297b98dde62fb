# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extract an archive, verify its state directory, and prepare it for an engine to start from.

No engine starts a swarm with an expired certificate, and only a running swarm renews certificates, so every archive
would eventually become unusable (docs/development/raft_store.md, Certificates). But the key of the swarm's certificate authority is
in the raft store, and so the node certificate is issued again. Nothing else in the copy changes.
"""

from __future__ import annotations

import contextlib
import dataclasses
import time
import typing as t
from pathlib import Path

from .. import say
from ..errors import BadArchive, Refused, SwarmError
from ..file_names import NODE_CERTIFICATE, NODE_KEY
from ..message import Kind, Message, walk
from ..raft.editor.cut import cut
from ..raft.editor.segments import metadata_of
from ..raft.point_in_time import find_point
from ..raft.protobuf import Region
from ..raft.reached_point import LogPoint
from ..raft.store import RaftContents, RaftMember
from ..raft.wal import segments_from
from ..state import certificates, node_keys
from ..state.facts import StateFacts, check_state, manifest_of, read_state
from ..state.inventory import require_manifest
from .extraction import extract
from .verification import ArchiveFacts


@dataclasses.dataclass(frozen=True)
class OpenedArchive:
    """An extracted and verified archive, with what its state directory contains.

    Attributes:
        copy: The extracted state directory.
        facts: The facts of that directory, with its raft store decoded.
        contents: What its raft store holds.
        reissued: The expiry times of the old (`expired`) and the reissued (`expires`) node certificate, ISO 8601 in
            UTC; None when that was not necessary.
        unlock_key: The key that decrypts the copy; None without autolock.
        point: The point in time that the copy was taken back to; None if none was asked for.
        newest_join_tokens: The join token of each role at the end of the archive's log, whatever the point.
    """

    archive: ArchiveFacts
    copy: Path
    facts: StateFacts
    contents: RaftContents
    reissued: dict[str, str | None] | None
    unlock_key: bytes | None = dataclasses.field(repr=False)
    point: LogPoint | None = None
    newest_join_tokens: t.Mapping[str, str] = dataclasses.field(default_factory=dict, repr=False)

    @property
    def manifest(self) -> dict[str, t.Any]:
        """The archive's manifest or, if it has none, a manifest derived from its state directory."""
        return self.archive.manifest or manifest_of(self.facts, unlock_key=self.unlock_key)


def open_archive(
    archive: ArchiveFacts, copy: Path, *, unlock_keys: t.Collection[bytes], at: str | None = None
) -> OpenedArchive:
    """Extract an archive, decrypt every record of its raft store, and compare it with the manifest.

    With `at`, the copy is then rolled back to that moment: a time, the index of a log entry, or `before
    secret/db-password`, right before that was removed.

    Raises:
        BadArchive: The archive is damaged.
        WrongKey: It is sealed, and none of the keys opens it, so its content is not known.
        MissingLibrary: A library that is needed is not installed.
        Refused: The archive does not reach back to that moment.
    """
    extract(archive, copy)
    with naming_the_archive(archive, copy):
        found = _open_copy(archive, copy, unlock_keys, at)
    warnings = (*archive.warnings, *(_in_archive(text, archive, copy) for text in found.facts.warnings))
    return dataclasses.replace(found, facts=dataclasses.replace(found.facts, warnings=warnings))


@contextlib.contextmanager
def naming_the_archive(archive: ArchiveFacts, copy: Path) -> t.Iterator[None]:
    """Make errors name a file as ARCHIVE:MEMBER, because the extracted copy is gone when the user reads them."""
    try:
        yield
    except SwarmError as error:
        texts = error.attempted, error.cause, error.remedy
        error.attempted, error.cause, error.remedy = (_in_archive(text, archive, copy) for text in texts)
        if "path" in error.details:
            error.details["path"] = _in_archive(error.details["path"], archive, copy)
        values = (error.details.get("path", ""), *walk(error.attempted))
        names = (str(archive.path), format(archive.path))  # they differ for a temporary copy
        if isinstance(error, BadArchive) and not any(value.startswith(names) for value in values):
            error.attempted += f" in {archive.path}"
        raise


def _in_archive(text: str, archive: ArchiveFacts, copy: Path) -> str:
    """Replace each value of a message that is a path in the copy by ARCHIVE:MEMBER. A quoted error stays as it is."""
    if isinstance(text, Message):
        parts = (_in_archive(part, archive, copy) for part in text.parts)
        return text if text.kind is Kind.QUOTED else text.with_parts(parts)
    member = text.removeprefix(f"{copy}/")
    return text if member == text else f"{archive.path}:{archive.prefix}{member}"


def _open_copy(archive: ArchiveFacts, copy: Path, unlock_keys: t.Collection[bytes], at: str | None) -> OpenedArchive:
    attempted = say.text("verify the archive {}", archive.path)
    wanted = (archive.manifest or {}).get("unlock_key_fingerprint")
    node_key = node_keys.parse_node_key((copy / NODE_KEY).read_bytes())
    opening = say.text("open the archive {}", archive.path)
    key = node_keys.fitting_key(node_key, unlock_keys, attempted=opening, wanted=wanted)
    facts = read_state(copy, unlock_key=key, decode=True)
    if facts.role == "worker":
        raise BadArchive(attempted, "it holds the state of a worker", "Use an archive of a manager")
    facts, reissued = make_startable(copy, facts, unlock_key=key)
    contents = t.cast(RaftContents, facts.contents)  # there is no problem, so it was decoded
    if archive.manifest is not None:
        for what, found in (("cluster", facts.cluster_id), ("node", facts.node_id)):
            if archive.manifest[what]["id"] != found:
                raise BadArchive(
                    attempted,
                    f"its manifest belongs to {what} {archive.manifest[what]['id']}, but its certificate to {what} {found}",
                    "The archive mixes files from two backups; use another archive",
                )
        require_manifest(archive.manifest, contents, attempted=attempted)
    point = None
    newest = contents.cluster
    if at:
        point, facts = _go_back(copy, key, at, created=(archive.manifest or {}).get("created"))
        contents = t.cast(RaftContents, facts.contents)
        if contents.cluster.root_ca_certificate != newest.root_ca_certificate:
            cause = (
                "the root CA was rotated after that point, and the archive has only a node certificate of the new one"
            )
            remedy = "Use a later point or an archive from before the rotation, or quorate.swarm.bring_back for single objects"
            raise Refused(f"go back to {at}", cause, remedy)
        key = contents.cluster.unlock_keys[0] if contents.cluster.autolock else None
    return OpenedArchive(archive, copy, facts, contents, reissued, key, point, newest.join_tokens)


def _go_back(copy: Path, key: bytes | None, at: str, *, created: str | None) -> tuple[LogPoint, StateFacts]:
    """Roll a copy's raft log back to `at`, and decrypt its node key, because the swarm may have had another unlock key then."""
    node_key = node_keys.parse_node_key((copy / NODE_KEY).read_bytes())
    point = find_point(copy, node_keys.raft_keys(node_key, key), at, created=created)
    cut(copy, point.index)
    if node_key.sealed:
        (copy / NODE_KEY).chmod(0o600)
        (copy / NODE_KEY).write_bytes(node_keys.open_node_key(node_key, key or b""))
    facts = check_state(copy, decode=True)
    # After a recovery the log names this manager as a raft member from its first entry on, so its node has to tell.
    nodes = t.cast(RaftContents, facts.contents).of_kind("nodes")
    if not any(node.id == facts.node_id and node.facts["role"] == "manager" for node in nodes):
        cause = "the archived node was not a manager at that point"
        raise Refused(f"go back to entry {point.index} of the raft log", cause, "Use the archive of another manager")
    return point, facts


def require_own_member(opened: OpenedArchive) -> None:
    """Refuse a point in time at which the manager had another raft ID than its log. An engine would crash on that copy."""
    if opened.point is None:
        return
    owner = RaftMember.of(Region.of(metadata_of(segments_from(opened.copy, None)[0])))
    if all(member.raft_id != owner.raft_id for member in opened.contents.members):
        cause = "the archived manager was promoted again after that point, as in a step-down"
        remedy = "Use the archive of another manager, or quorate.swarm.bring_back for single objects"
        raise Refused(f"go back to entry {opened.point.index} of the raft log", cause, remedy)


def make_startable(
    directory: Path, facts: StateFacts, *, unlock_key: bytes | None
) -> tuple[StateFacts, dict[str, str | None] | None]:
    """Verify that an engine could start from a copy of a state directory, and issue an expired node certificate again.

    Takes what read_state() found in it, its raft store decoded.

    Returns: the facts as they are now, and what OpenedArchive.reissued says.

    Raises:
        BadArchive, WrongKey, MissingLibrary: As check_state() does.
        Refused: The swarm has an external CA, so that there is no key to issue a certificate with.
    """
    for problem in facts.problems:
        if not _is_expired_node_certificate(problem):
            raise problem
    if not facts.problems:
        return facts, None
    cluster = t.cast(RaftContents, facts.contents).cluster
    path = directory / NODE_CERTIFICATE
    if not cluster.root_ca_key:
        raise Refused(
            "reissue the expired node certificate",
            "the swarm has an external certificate authority, so its key is not in the raft store",
            say.text("Let that authority sign a new certificate for {}, or use a newer backup", path),
            expired=facts.certificate_expires,
        )
    authority = {"ca_certificate": cluster.root_ca_certificate, "ca_key": cluster.root_ca_key}
    path.write_bytes(certificates.reissue(path.read_bytes(), **authority, now=time.time()))
    renewed = check_state(directory, unlock_key=unlock_key, decode=True)
    return renewed, {"expired": facts.certificate_expires, "expires": renewed.certificate_expires}


def _is_expired_node_certificate(problem: SwarmError) -> bool:
    return "expired" in problem.details and str(problem.details.get("path", "")).endswith(NODE_CERTIFICATE)
