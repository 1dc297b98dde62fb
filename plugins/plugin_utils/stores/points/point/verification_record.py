# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last verification of each volume of a swarm, and the failed ones. docs/reference/recovery_point_format.md describes the format. Pure."""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.encoding import OMIT_NONE
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.errors import BadArchive, Refused
from .....module_utils.parsing.json_documents import REPLY_SIZE, BadJson, parse_json
from ....framework.planning.decoding import BadResult, decode

VERSION = 1
#: The kind of an entry for the archive of a point. Its source is the level of the verification.
ARCHIVE = "archive"


@dataclasses.dataclass(frozen=True)
class Verified:
    """The result of verifying one copy."""

    node_id: str
    hostname: str
    kind: str
    source: str
    time: str
    point: str  #: ID
    result: t.Literal["checked", "restored", "failed"]
    #: True if `restored` stands for a copy that was read without being written.
    is_only_read: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    #: True if a restore or check command has `failed` on intact data. That holds in every repository with the copy.
    is_rejected: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)

    @property
    def data(self) -> LocalData:
        return LocalData(self.kind, self.source)


@dataclasses.dataclass(frozen=True)
class VerificationRecord:
    cluster_id: str
    volumes: list[Verified]
    version: int = VERSION

    @classmethod
    def parse(cls, text: bytes, cluster_id: str) -> VerificationRecord:
        """Parse a record. Raises BadArchive if it is damaged, and Refused if a later release wrote it."""
        attempted = say.text(t"read the verification record of {say.swarm(cluster_id)}")
        try:
            document = parse_json(text, {"version": int}, f"the verification record of swarm {cluster_id}", REPLY_SIZE)
            if document["version"] != VERSION:
                cause = f"it has version {document['version']}, and this release reads version {VERSION}"
                raise Refused(attempted, cause, "Use the release of quorate.swarm that wrote it")
            return decode(cls, document, "record")
        except (ValueError, TypeError, KeyError, BadResult) as error:
            remedy = "To replace it: " + say.playbook("verify_backup", {"verify_backup_data": "true"})
            problem = error.cause if isinstance(error, BadJson) else error
            raise BadArchive(attempted, t"it is damaged ({problem})", remedy) from None

    @property
    def failed_archives(self) -> set[str]:
        """The IDs of the points whose archive has failed verification."""
        return {entry.point for entry in self.volumes if entry.kind == ARCHIVE and entry.result == "failed"}

    @property
    def has_rejections(self) -> bool:
        return any(entry.is_rejected for entry in self.volumes)

    def updated(self, new: t.Iterable[Verified]) -> VerificationRecord:
        """Return the record with new results in place of the earlier ones for their volumes. A failure stays until the same copy passes."""
        failed = {_key(entry)[:-1] for entry in self.volumes if entry.result == "failed"}
        # Reading a copy does not repeat the test that has failed.
        entries = {_key(entry): entry for entry in new if not (entry.is_only_read and _key(entry)[:-1] in failed)}
        renewed = {key[:-1] for key in entries}
        newest = {_key(entry)[:-1]: entry for entry in sorted([*self.volumes, *entries.values()], key=_key)}
        for earlier in self.volumes:
            volume = _key(earlier)[:-1]
            ends_failures = volume in failed and newest[volume] is earlier
            if earlier.result == "failed" or ends_failures or volume not in renewed:
                entries.setdefault(_key(earlier), earlier)
        return VerificationRecord(self.cluster_id, [entries[key] for key in sorted(entries)])

    def applicable(self, foreign: t.Iterable[Verified]) -> list[Verified]:
        """Return the results from another repository that also hold here: rejections, and the passes that follow one.

        Any other failure may lie with the storage of one repository, so it is neither taken over nor replaced.
        """
        rejected_volumes = {_key(entry)[:-1] for entry in self.volumes if entry.is_rejected}
        damaged_copies = {_key(entry) for entry in self.volumes if entry.result == "failed" and not entry.is_rejected}
        found = []
        for entry in foreign:
            has_passed = entry.result != "failed" and not entry.is_only_read
            ends_rejection = has_passed and _key(entry)[:-1] in rejected_volumes
            if (entry.is_rejected or ends_rejection) and _key(entry) not in damaged_copies:
                found.append(entry)
        return found

    def within(self, points: t.Container[str]) -> VerificationRecord:
        """Drop the entries of removed points, except the newest of each volume."""
        newest = set({_key(entry)[:-1]: entry for entry in sorted(self.volumes, key=_key)}.values())
        return VerificationRecord(
            self.cluster_id, [entry for entry in self.volumes if entry.point in points or entry in newest]
        )


def _key(entry: Verified) -> tuple[str, ...]:
    return entry.hostname, entry.node_id, entry.kind, entry.source, entry.point
