# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The last verification of each volume of a swarm. docs/data_format.md describes the format. Pure."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import LocalData
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.decoding import BadResult, decode

VERSION = 1


@dataclasses.dataclass(frozen=True)
class Verified:
    """The verification of one copy."""

    node_id: str
    hostname: str
    kind: str
    source: str
    time: str
    point: str  #: ID
    result: t.Literal["checked", "restored", "failed"]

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
        """Raises BadArchive if it is damaged, and Refused if a later release wrote it."""
        attempted = f"read the verification record of swarm {cluster_id}"
        try:
            document = json.loads(text)
            if document["version"] != VERSION:
                cause = f"it has version {document['version']}, and this release reads version {VERSION}"
                raise Refused(attempted, cause, "Use the release of quorate.swarm that wrote it")
            return decode(cls, document, "record")
        except (ValueError, TypeError, KeyError, BadResult) as error:
            remedy = "Replace it by running quorate.swarm.verify_backup -e verify_backup_data=true"
            raise BadArchive(attempted, f"it is damaged ({error})", remedy) from None

    def updated(self, new: t.Iterable[Verified]) -> VerificationRecord:
        """Replace the entries of these volumes, and keep the others."""
        entries = {(each.hostname, each.node_id, each.data): each for each in (*self.volumes, *new)}
        return VerificationRecord(self.cluster_id, [entries[key] for key in sorted(entries)])
