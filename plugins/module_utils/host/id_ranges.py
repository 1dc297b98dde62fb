# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The range of host IDs that an engine with userns-remap gives its containers. It is named `UID:GID`, after their root."""

from __future__ import annotations

import contextlib
import itertools
import os
import pwd
import re
from pathlib import Path

NOT_REMAPPED = "0:0"
SUBORDINATE_IDS = (Path("/etc/subuid"), Path("/etc/subgid"))
#: Such an engine adds this directory to its data root (moby daemon/daemon_unix.go, setupDaemonRoot).
_DIRECTORY = re.compile(r"(\d{4,})\.(\d{4,})")


def id_range_of(data_root: object) -> str:
    """Return the ID range in the name of an engine's data root, or NOT_REMAPPED. Empty if the data root is unknown."""
    if not data_root:
        return ""
    found = _DIRECTORY.fullmatch(os.path.basename(str(data_root)))
    return f"{found[1]}:{found[2]}" if found else NOT_REMAPPED


def remapped_root(configured: str, remap: str) -> str:
    """Return the data root of an engine with this value of userns-remap. Of several ranges, the one with a directory counts."""
    user = "dockremap" if remap == "default" else remap.partition(":")[0]
    names = {user}
    with contextlib.suppress(KeyError):
        account = pwd.getpwuid(int(user)) if user.isdecimal() else pwd.getpwnam(user)
        names |= {account.pw_name, str(account.pw_uid)}
    starts = itertools.product(*(_range_starts(file, names) for file in SUBORDINATE_IDS))
    roots = [os.path.join(configured, ".".join(pair)) for pair in starts]
    return max(roots, key=os.path.isdir, default=configured)


def _range_starts(file: Path, names: set[str]) -> list[str]:
    try:
        entries = [line.strip().split(":") for line in file.read_text(encoding="utf-8").splitlines()]
    except OSError:
        return []
    return [entry[1] for entry in entries if len(entry) == 3 and entry[0] in names]


def setup_for(id_range: str) -> str:
    """Say how to configure this userns-remap ID range on a host, as an imperative clause."""
    if id_range == NOT_REMAPPED:
        return "remove userns-remap from daemon.json"
    user, dummy, group = id_range.partition(":")
    return (
        f"set userns-remap to default, and make dockremap:{user}:65536 the only line of dockremap in /etc/subuid, and "
        f"dockremap:{group}:65536 in /etc/subgid"
    )


def range_problem(of_data: str, of_host: str) -> str:
    """Say why containers could not use data from another ID range, with the remedy. Empty if they can, or a range is unknown."""
    if not of_data or not of_host or of_data == of_host:
        return ""
    return (
        f"its containers run as root {of_host} (userns-remap), but the files belong to root {of_data}. On a host without "
        f"other data, {setup_for(of_data)}. Then restart the engine, which will use another, empty data root"
    )
