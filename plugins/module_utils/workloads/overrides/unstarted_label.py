# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a service that replay has created without tasks. Pure; docs/reference/labels_and_host_files.md has the format."""

from __future__ import annotations

import typing as t

from ...encoding import Json
from ...engine.model import replicas_of
from .record_label import labels_of, read_label
from .spec_edits import with_added_constraints, with_label, with_replicas, without_added_constraints, without_label

UNSTARTED = "quorate.swarm.held"
_NO_NODE = f"node.labels.{UNSTARTED}==never"


def _parse(value: str) -> bool:
    if value:
        raise ValueError("not empty")
    return True


def is_unstarted(spec: Json) -> bool:
    return UNSTARTED in labels_of(spec)


def with_unstarted(spec: Json) -> dict[str, t.Any]:
    """Return the spec with no replicas or, in the other modes, with no node to run on. Raises Refused for an unreadable label."""
    labelled = with_label(without_unstarted(spec), UNSTARTED, "")
    if "Replicated" in spec["Mode"]:
        return with_replicas(labelled, 0)
    return with_added_constraints(labelled, [_NO_NODE])


def without_unstarted(spec: Json) -> dict[str, t.Any]:
    """Remove the label and constraint that keep a replayed service unstarted, where possible. Raises Refused for an unreadable label.

    Only the replayed archive has the replica count. So a service with 0 replicas keeps the label, by which replay finds it.
    """
    if not read_label(spec, UNSTARTED, _parse) or ("Replicated" in spec["Mode"] and not replicas_of(spec)):
        return dict(spec)
    return without_added_constraints(without_label(spec, UNSTARTED), [_NO_NODE])
