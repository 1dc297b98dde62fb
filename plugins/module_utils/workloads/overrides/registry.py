# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The spec of a service as its user wrote it. Pure."""

from __future__ import annotations

import typing as t

from .hold_label import without_hold
from .parking_label import without_parking
from .placing_label import without_placing
from .record_label import Json
from .restoring_label import without_restoring


def lasting_spec(spec: t.Mapping[str, t.Any]) -> Json:
    """A spec without the temporary changes of this collection."""
    return without_restoring(without_placing(without_hold(without_parking(spec))))
