# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the UpdateConfig of a stored service spec (moby/swarmkit api/types.proto and api/specs.proto)."""

from __future__ import annotations

import struct
import typing as t

from .protobuf import Region, message

_FAILURE_ACTIONS = {"continue": 1, "rollback": 2}
#: The key of field 5, max_failure_ratio, which is a float.
_RATIO_KEY = bytes([5 << 3 | 5])


def with_update_config(spec: bytes, config: t.Mapping[str, t.Any] | None) -> bytes:
    """Return a ServiceSpec{update=6} with an UpdateConfig in the form of the Engine API, or with none."""
    return Region.of(spec).replaced({6: [_encoded(config)] if config else []})


def _encoded(config: t.Mapping[str, t.Any]) -> bytes:
    """Encode an UpdateConfig{parallelism=1, delay=2, failure_action=3, monitor=4, max_failure_ratio=5, order=6}."""
    encoded = _integer(1, config.get("Parallelism") or 0)
    encoded += message((2, _duration(config.get("Delay") or 0)))
    encoded += _integer(3, _FAILURE_ACTIONS.get(config.get("FailureAction", ""), 0))
    if config.get("Monitor"):
        encoded += message((4, _duration(config["Monitor"])))
    if config.get("MaxFailureRatio"):
        encoded += _RATIO_KEY + struct.pack("<f", config["MaxFailureRatio"])
    return encoded + _integer(6, int(config.get("Order") == "start-first"))


def _duration(nanoseconds: int) -> bytes:
    """Encode a Duration{seconds=1, nanos=2}. Swarm accepts no negative one here."""
    seconds, rest = divmod(nanoseconds, 10**9)
    return _integer(1, seconds) + _integer(2, rest)


def _integer(number: int, value: int) -> bytes:
    """Encode an integer field, omitting it if it is 0."""
    return message((number, value)) if value else b""
