# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the labels that a user meant for this collection, but has misspelt or put on the container. Pure."""

from __future__ import annotations

import dataclasses
import difflib
import re
import typing as t

from ...encoding import Json
from .purpose import JOB
from .storage import BACKUP, BACKUP_SETTINGS, DISPOSABLE

_LABELS = (BACKUP, DISPOSABLE, JOB, *(f"{BACKUP}.{setting}" for setting in BACKUP_SETTINGS))
_BY_LAST_WORD = {label.rpartition(".")[2]: label for label in _LABELS}


@dataclasses.dataclass(frozen=True)
class StrayLabel:
    name: str
    meant: str
    is_on_container: bool


def stray_labels(spec: Json) -> t.Iterator[StrayLabel]:
    """Yield a service's misspelt or misplaced labels of this collection, unless the service also has them in the right form."""
    of_service = spec.get("Labels") or {}
    of_container = (spec["TaskTemplate"].get("ContainerSpec") or {}).get("Labels") or {}
    for name in sorted({*of_service, *of_container}):
        is_setting = name in of_service and name.startswith(f"{BACKUP}.")  # an unknown one fails the backup
        meant = _meant(name)
        if meant and meant not in of_service and not is_setting:
            yield StrayLabel(name, meant, name not in of_service)


def _meant(name: str) -> str:
    words = re.split(r"[._-]", name.lower())
    if not difflib.get_close_matches("quorate", words[:2], cutoff=0.85):
        return ""
    similar = difflib.get_close_matches(words[-1], list(_BY_LAST_WORD), cutoff=0.8)
    return _BY_LAST_WORD[similar[0]] if similar else ""
