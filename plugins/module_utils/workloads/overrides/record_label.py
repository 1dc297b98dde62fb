# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a service label in which an unfinished run has recorded its work, as JSON with a format version. Pure."""

from __future__ import annotations

import contextlib
import json
import typing as t

from ...errors import Refused

Json = t.Dict[str, t.Any]


def record_in(spec: t.Mapping[str, t.Any], label: str, *, version: int, keys: set[str], damaged: str) -> Json | None:
    """The record in a label; None without the label. Raises Refused, which asks to correct what C(damaged) names."""
    text = (spec.get("Labels") or {}).get(label)
    if text is None:
        return None
    with contextlib.suppress(ValueError, TypeError, KeyError):
        record: Json = json.loads(text)
        if record["version"] == version and record.keys() >= keys:
            return record
    raise Refused(
        f"read the label {label} of service {spec['Name']}",
        "it is damaged, or was written by a newer release of quorate.swarm",
        f"Use that release, or correct {damaged} and run docker service update --label-rm {label} {spec['Name']}",
    )
