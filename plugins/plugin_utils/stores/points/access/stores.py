# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name the store of each host, which is the restic repository with its data. Pure.

A name depends on the inventory and on the swarm's labels, never on what the host reports.
"""

import hashlib
import re
import typing as t

from .....module_utils.data.store.repository_labels import PREFIX
from .....module_utils.moment import moment_text
from ..point.manifest import SHARED_STORE, point_id

_TIME = r"\d{8}T\d{6}Z"
_NAME = re.compile(rf"{SHARED_STORE}-(?P<swarm>\w*)-(?P<host>\w*-[0-9a-f]{{8}})(-(?P<since>{_TIME}))?", re.ASCII)


def is_host_store(name: str) -> bool:
    """Whether a text has the form of the name of a host's store, and so is safe in a path."""
    return bool(_NAME.fullmatch(name))


def removal_label(host: str, now: float) -> str:
    """Return the label by which a swarm remembers that it has removed a host. Its successor then gets a new store."""
    return _removal_prefix(host) + point_id(moment_text(now))


def store_for(cluster_id: str, host: str, existing: t.Iterable[str], labels: t.Iterable[str] = ()) -> str:
    """Return the store into which a host backs up. Each removal of a host with its name begins another.

    A restore can take the labels back in time, so a later store among the existing ones stays in use.
    """
    first = f"{SHARED_STORE}-{_swarm_part(cluster_id)}-{_host_part(host)}"
    prefix = _removal_prefix(host)
    removals = (label.removeprefix(prefix) for label in labels if re.fullmatch(re.escape(prefix) + _TIME, label))
    return max([first, *(f"{first}-{time}" for time in removals), *stores_of(host, existing, cluster_id)])


def stores_of(host: str, existing: t.Iterable[str], cluster_id: str | None = None) -> list[str]:
    """Return the stores of all hosts that have had an inventory name, in one swarm or in any. Later ones come first."""
    found = []
    for match in filter(None, map(_NAME.fullmatch, existing)):
        if match["host"] == _host_part(host) and (cluster_id is None or match["swarm"] == _swarm_part(cluster_id)):
            found.append(match[0])
    return sorted(found, reverse=True)


def current_stores_of(host: str, existing: t.Iterable[str], cluster_id: str | None = None) -> list[str]:
    """Return stores_of(), without the stores of removed hosts that had the same name."""
    latest: dict[str, str] = {}
    for name in stores_of(host, existing, cluster_id):
        latest.setdefault(name.split("-")[1], name)
    return list(latest.values())


def _swarm_part(cluster_id: str) -> str:
    return _word(cluster_id)[:8]


def _host_part(host: str) -> str:
    return f"{_word(host)[:32]}-{_digest(host)}"


def _word(text: str) -> str:
    return re.sub(r"\W", "_", text, flags=re.ASCII)


def _digest(host: str) -> str:
    return hashlib.sha256(host.encode(errors="surrogateescape")).hexdigest()[:8]


def _removal_prefix(host: str) -> str:
    return f"{PREFIX}removed.{_digest(host)}."
