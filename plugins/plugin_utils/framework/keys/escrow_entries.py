# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate and merge the escrow entries that tasks pass as dictionaries. No error repeats a key."""

import dataclasses
import typing as t

from ....module_utils.errors import BadEscrow, SwarmError
from ....module_utils.parsing.times import parse_time
from .escrow import EscrowedKey, entry_of, in_order

_FIELDS = [field.name for field in dataclasses.fields(EscrowedKey)]


def merge_entries(held: t.Iterable[EscrowedKey], additions: t.Sequence[t.Mapping[str, t.Any]]) -> list[EscrowedKey]:
    """Add entries, newest first. A known key keeps its earliest created, and its retired unless that is given."""
    merged = {(entry.cluster_id, entry.key): entry for entry in held}
    for place, raw in reversed(list(enumerate(additions, 1))):
        new = _parse(raw, f"read the escrow, entry {place} of {len(additions)}")
        identity = (new.cluster_id, new.key)
        old = merged.get(identity)
        if old is None:
            merged = {identity: new, **merged}
        else:
            retired = new.retired if "retired" in raw else old.retired
            merged[identity] = dataclasses.replace(old, created=min(old.created, new.created), retired=retired)
    return in_order(merged.values())


def _parse(raw: t.Mapping[str, t.Any], attempted: str) -> EscrowedKey:
    if set(raw) - set(_FIELDS):
        raise BadEscrow(attempted, "it has unknown fields", f"The fields are {', '.join(_FIELDS)}")
    entry = entry_of(raw.get("cluster_id"), raw.get("key"))
    if raw.get("fingerprint") not in (None, "", entry.fingerprint):
        raise BadEscrow(attempted, f"the fingerprint of its key is {entry.fingerprint}, not the one given")
    try:
        times = {name: parse_time(raw[name]) for name in ("created", "retired") if raw.get(name)}
    except SwarmError:
        raise BadEscrow(attempted, "created or retired is not a time", "Use the form 2026-01-31T02:03:04Z") from None
    return dataclasses.replace(entry, **times)
