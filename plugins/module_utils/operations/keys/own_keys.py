# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collect the unlock keys that may open this manager's own state."""

from __future__ import annotations

import typing as t

from ...module import Host
from ...state import kept_key, node_keys
from ...state.suspension import current_state


def with_recovered_key(host: Host, keys: t.Collection[bytes]) -> list[bytes]:
    """Return the given unlock keys and, if none opens this manager's key file, the key of an interrupted rotation.

    A recovered key goes to the action plugin for the escrow, even if the module fails later. Otherwise it is a warning.
    """
    key = kept_key.lost_key(current_state(host.state.path), keys)
    if key is None:
        return list(keys)
    host.hide(node_keys.unlock_key_text(key))
    if host.params.get("escrow_cluster_id"):
        host.known[kept_key.RESULT_FIELD] = node_keys.unlock_key_text(key)
    else:
        host.warn(kept_key.NOT_STORED)
    return [*keys, key]


def goes_to_escrow(host: Host, key: bytes) -> bool:
    """Whether this run has recovered the given unlock key, and passes it to the escrow in its result."""
    return host.known.get(kept_key.RESULT_FIELD) == node_keys.unlock_key_text(key)
