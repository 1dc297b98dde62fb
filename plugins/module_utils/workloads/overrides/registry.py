# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All labels that change a service temporarily, and the spec as its user wrote it. Pure.

A new temporary change gets a file in this package, a row in OVERRIDES, a finding in plugin_utils/operations/health/checks/overrides.py
and a section in docs/reference/labels_and_host_files.md.
"""

from __future__ import annotations

import copy
import typing as t

from ...encoding import Json
from ...errors import Refused
from .draining_label import DRAINING, without_draining
from .hold_label import HOLD, without_hold
from .parking_label import PARKED, without_parking
from .placing_label import PLACING, without_placing
from .record_label import labels_of
from .restoring_label import RESTORING, without_restoring
from .returning_label import RETURNING, without_returning
from .scaled_label import SCALED, scaled_back
from .unstarted_label import UNSTARTED, without_unstarted

#: The undo of each label, in the order in which the undos run. placing_label.py explains that order.
OVERRIDES: dict[str, t.Callable[[Json], dict[str, t.Any]]] = {
    PARKED: without_parking,
    HOLD: without_hold,
    PLACING: without_placing,
    RESTORING: without_restoring,
    DRAINING: without_draining,
    SCALED: scaled_back,
    UNSTARTED: without_unstarted,
    RETURNING: without_returning,
}
#: These decide how many tasks a service has. An operation that puts the present tasks back, slot for slot, keeps them.
TASK_COUNT_OVERRIDES = (SCALED, UNSTARTED, RETURNING)


def overrides_of(spec: Json) -> list[str]:
    """Return the labels of temporary changes that a service has, readable or not."""
    labels = labels_of(spec)
    return [label for label in OVERRIDES if label in labels]


def original_spec(spec: Json, *, keep: t.Container[str] = ()) -> dict[str, t.Any]:
    """Return a copy of a spec with all temporary changes undone, except those of the labels to keep.

    Raises:
        Refused: A label to undo is damaged, or has an unknown version.
    """
    original = copy.deepcopy({**spec, "Labels": labels_of(spec)})
    for label in overrides_of(spec):
        if label not in keep:
            original = OVERRIDES[label](original)
    return original


def unreadable_labels(spec: Json) -> list[str]:
    """Return the labels of temporary changes that are damaged, or have an unknown version."""
    unreadable = []
    for label in overrides_of(spec):
        try:
            OVERRIDES[label]({**spec, "Labels": {label: spec["Labels"][label]}})
        except Refused:
            unreadable.append(label)
    return unreadable


def without_readable(spec: Json, labels: t.Container[str] = tuple(OVERRIDES)) -> dict[str, t.Any]:
    """Return a spec with the temporary changes of these labels undone, as far as the labels are readable.

    This is for work on a whole swarm, which one damaged label must not stop.
    """
    for label in overrides_of(spec):
        if label in labels:
            try:
                spec = OVERRIDES[label](spec)
            except Refused:
                continue
    return dict(spec)
