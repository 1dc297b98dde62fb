# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that a rebalance has scaled up. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import typing as t

from ...encoding import Json
from ...engine.model import replicas_of
from .placing_label import require_not_placing
from .record_label import read_label
from .spec_edits import with_label, with_replicas, without_label

SCALED = "quorate.swarm.scaled"


def _parse(value: str) -> tuple[int, int]:
    before, after = map(int, value.split("/"))
    if not 0 <= before <= after:
        raise ValueError("not a scale-up")
    return before, after


def scaled_up(spec: Json, more: int) -> dict[str, t.Any]:
    """Return a spec with `more` replicas than the service's own number, and a label with both counts. Raises Refused."""
    require_not_placing(spec, f"scale up service {spec['Name']}")
    before = replicas_of(scaled_back(spec))
    return with_replicas(with_label(spec, SCALED, f"{before}/{before + more}"), before + more)


def scaled_back(spec: Json) -> dict[str, t.Any]:
    """Return a spec with its own replica count back. A count that somebody has set since stays. Raises Refused for an unreadable label."""
    counts = read_label(spec, SCALED, _parse)
    if counts is None:
        return dict(spec)
    before, after = counts
    free = without_label(spec, SCALED)
    return with_replicas(free, before) if replicas_of(spec) == after else free
