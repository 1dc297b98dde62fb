# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Digest the container spec of a service, so that a restore can tell whether it has changed. Pure."""

from __future__ import annotations

import hashlib
import json
import typing as t

from ...encoding import Json
from ...results.data_info import Revision

#: The lists that the Docker CLI may reorder in an update.
_UNORDERED = ("Mounts", "Configs", "Env", "Ulimits", "CapabilityAdd", "CapabilityDrop")


def revision_of(container: Json) -> Revision:
    spec = {name: value for name, value in container.items() if name != "Secrets"}
    secrets = container.get("Secrets") or ()
    normal = _without_noise(spec)
    for name in _UNORDERED:
        normal[name] = sorted(json.dumps(entry, sort_keys=True) for entry in normal.get(name, ()))
    return Revision(
        spec=_digest(spec),
        secrets=_digest(sorted(secret.get("SecretID", "") for secret in secrets)),
        normal_spec=_digest(normal),
        secret_names=_digest(sorted(secret.get("SecretName", "") for secret in secrets)),
    )


def _without_noise(value: t.Any) -> t.Any:
    """Drop empty fields, which clients add and omit, and the IDs of configs, which change when they are created again."""
    if isinstance(value, list):
        return list(map(_without_noise, value))
    if not isinstance(value, dict):
        return value
    fields = {name: _without_noise(field) for name, field in value.items() if name != "ConfigID"}
    return {name: field for name, field in fields.items() if field}


def _digest(value: object) -> str:
    """Hash a value to only 16 bits, so that nobody can confirm a guess at a password in the environment."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:4]
