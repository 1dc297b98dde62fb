# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Show restic a store with only some of its snapshots, because restic check walks all that it sees."""

import contextlib
import dataclasses
import os
import secrets
import shutil
import tempfile
import typing as t
from pathlib import Path

from .damaged_files import INDEX, KEYS, PACKS, SNAPSHOTS
from .files import RestFiles
from .relay import run_relay
from .repository import Repository
from .rest_relay import Offer
from .server import address_of


@dataclasses.dataclass(frozen=True, repr=False)
class SnapshotView:
    """A store's snapshot and index files, and a way to show only some snapshots. These are listed first, so `index` covers them."""

    snapshots: set[str]  #: the names of all snapshot files of the repository
    index: set[str]
    #: Makes these snapshots visible, and returns the address for restic, which may have a password. Raises OSError.
    show: t.Callable[[t.Iterable[str]], str]


def open_view(repository: Repository, store: str) -> t.ContextManager[SnapshotView]:
    """Open a read-only view of a store for a block. Raises SwarmError and OSError."""
    if repository.local_path:
        return _linked_view(Path(os.sep, repository.local_path, store))
    return _relayed_view(repository, store)


@contextlib.contextmanager
def _linked_view(path: Path) -> t.Iterator[SnapshotView]:
    snapshots = set(os.listdir(path / SNAPSHOTS))
    with tempfile.TemporaryDirectory(prefix="quorate-swarm-") as view:
        for name in ("config", KEYS, INDEX, PACKS):
            Path(view, name).symlink_to(path / name)
        Path(view, SNAPSHOTS).mkdir()

        def show(names: t.Iterable[str]) -> str:
            for name in names:
                shutil.copyfile(path / SNAPSHOTS / name, Path(view, SNAPSHOTS, name))
            return view

        yield SnapshotView(snapshots, set(os.listdir(path / INDEX)), show)


@contextlib.contextmanager
def _relayed_view(repository: Repository, store: str) -> t.Iterator[SnapshotView]:
    password = secrets.token_hex(16)
    listings: dict[str, dict[str, int]] = {}
    with run_relay(repository, store, password, Offer(listings=listings)) as relay:
        files = RestFiles(address_of(relay.port, password), {})
        sizes = files.sizes(SNAPSHOTS)
        listings[INDEX] = files.sizes(INDEX)

        def show(names: t.Iterable[str]) -> str:
            listings[SNAPSHOTS] = {name: sizes[name] for name in names}
            return address_of(relay.port, password)

        yield SnapshotView(set(sizes), set(listings[INDEX]), show)
