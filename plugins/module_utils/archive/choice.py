# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the archive that the user means by a path, a file name or `latest`."""

from __future__ import annotations

import filecmp
import os
import typing as t
from pathlib import Path

from .. import say
from ..errors import CopyFailed, Refused
from ..listing import abridged
from ..parsing.destinations import is_address
from ..parsing.paths import parse_path
from .directory_reader import usual_state_in
from .listing import renamed_archives
from .manifest import ENCRYPTED, cluster_of_name, time_of_name
from .retention import archive_copies

#: Among cluster IDs, it stands for all swarms if none of the others has a backup.
ELSE_ANY = "*"


def candidate_swarms(backed_up: t.Collection[str], cluster_ids: t.Sequence[str]) -> list[str]:
    """Return the backed-up swarms that `latest` may mean, given the wanted cluster IDs. Without IDs, all are allowed."""
    named = [cluster for cluster in backed_up if cluster in cluster_ids]
    if not named and (not cluster_ids or ELSE_ANY in cluster_ids):
        return list(backed_up)
    return named


def is_latest(wanted: str) -> bool:
    return wanted.lower() == "latest"


def is_path(wanted: str) -> bool:
    """Whether an archive is given by its path, and not by its name in a directory or repository."""
    return "/" in wanted or wanted.startswith("~") or wanted in (".", "..")


def newest_first(named: t.Iterable[str], renamed: t.Mapping[str, str]) -> dict[str, str]:
    """Sort archives, newest first, as a mapping from each current name or path to the original file name.

    An archive with its original name precedes its renamed copies.
    """
    originals = {**{name: os.path.basename(name) for name in named}, **renamed}
    rank = {name: place for place, name in enumerate(archive_copies(originals.values()))}
    return dict(sorted(originals.items(), key=lambda item: rank.get(item[1], len(rank))))


def choose_by_path(wanted: str, relative_to: str | None, cluster_ids: t.Sequence[str]) -> Path:
    """Find the archive that a path means: a file, a copied state, a directory with one archive, or DIRECTORY/latest.

    Raises:
        CopyFailed: There is no such archive.
        Refused: The path is ambiguous.
    """
    if is_address(wanted) and not (relative_to and os.path.exists(os.path.join(relative_to, wanted))):
        remedy = "Set swarm_archive_on for another host, or swarm_archive_restic for a repository"
        raise Refused("fetch the archive", "there is no such file, and its path looks like an address", remedy)
    if relative_to and not wanted.startswith("~"):
        wanted = os.path.join(relative_to, wanted)
    path = Path(parse_path(parse_path(wanted, remote=True)))
    if is_latest(path.name) and not path.exists():
        return choose_in_directory(path.name, path.parent, None, cluster_ids)
    path = Path(_stored_name(str(path)))
    if not path.exists():
        remedy = "Correct the path, or set swarm_archive_on to the host that has the archive"
        raise CopyFailed(f"fetch {path}", "No such file or directory", remedy)
    if not path.is_dir() or usual_state_in(path):
        return path
    names = list(archives_in(path))
    if len(names) > 1:
        cause = f"it is a directory with {len(names)} archives: {abridged(names)}"
        raise Refused(f"fetch {path}", cause, say.text("Name one of them, or {}", say.literal(path / "latest")))
    return path / names[0] if names else path


def _stored_name(path: str) -> str:
    """Return the path of the encrypted copy if only that exists. A backup reports the name of the plain archive."""
    return path + ENCRYPTED if not os.path.exists(path) and os.path.exists(path + ENCRYPTED) else path


def choose_in_directory(wanted: str, directory: Path, relative_to: str | None, cluster_ids: t.Sequence[str]) -> Path:
    """Find the archive that `latest` or a file name means, in `directory` or `relative_to`. Raises as choose_by_path() does."""
    if not is_latest(wanted):
        paths = [_stored_name(os.path.join(folder, wanted)) for folder in (directory, relative_to) if folder]
        found = [path for path in paths if os.path.exists(path)]
        # The name that a backup gave an archive identifies it, wherever it is.
        if len(found) > 1 and not time_of_name(wanted) and not _are_equal(found[0], found[1]):
            raise Refused(f"fetch {wanted}", f"the name is ambiguous: {' and '.join(found)} differ", "Specify the path")
        if found:
            return choose_by_path(found[0], None, cluster_ids)
    archives = archives_in(directory)
    others = sorted(path.name for path in directory.glob("[!.]*"))
    if others and not archives:
        cause = f"no file in {directory} has the name or the manifest of an archive. It contains {abridged(others)}"
        raise CopyFailed(f"fetch {wanted}", cause, "Specify the file name of a backup that was made by hand")
    return directory / choose_among(wanted, archives, str(directory), cluster_ids)


def choose_among(wanted: str, archives: t.Mapping[str, str], where: str, cluster_ids: t.Sequence[str]) -> str:
    """Return the archive that `latest` or a name means, among those of newest_first(). Raises as choose_by_path() does."""
    if not archives:
        remedy = "Check swarm_backup_directory, swarm_archive_restic and swarm_archive_on"
        raise CopyFailed(f"fetch {wanted}", f"not found in {where}, which contains no archives", remedy)
    if is_latest(wanted):
        newest = _newest_by_swarm(archives)
        return newest[only_swarm(newest, cluster_ids)]
    if wanted not in archives:
        cause = f"not found in {where}, which contains {abridged(archives)}"
        raise CopyFailed(f"fetch {wanted}", cause, "Specify one of these archives")
    return wanted


def earlier_swarms(archives: t.Mapping[str, str], cluster_id: str) -> dict[str, str]:
    """Return the newest archive of each swarm whose archives are all older than those of the given swarm."""
    first = min((time_of_name(name) for name in archives.values() if cluster_of_name(name) == cluster_id), default="")
    newest = _newest_by_swarm(archives)
    return {cluster: name for cluster, name in newest.items() if time_of_name(archives[name]) < first}


def _newest_by_swarm(archives: t.Mapping[str, str]) -> dict[str, str]:
    newest: dict[str, str] = {}
    for name, original in archives.items():
        newest.setdefault(cluster_of_name(original), name)
    return newest


def archives_in(directory: Path) -> dict[str, str]:
    """List the archives of a directory, newest first, as a mapping from each current file name to the original one."""
    names = os.listdir(directory) if directory.exists() else []
    return newest_first(archive_copies(names), renamed_archives(directory))


def _are_equal(path: str, other: str) -> bool:
    return os.path.samefile(path, other) or filecmp.cmp(path, other, shallow=False)


def only_swarm(newest: t.Mapping[str, str], cluster_ids: t.Sequence[str], noun: str = "archive") -> str:
    """Return the ID of the swarm that `latest` means, given the newest backup of each swarm.

    Raises:
        Refused: None of the given swarms has a backup, or more than one has.
    """
    candidates = candidate_swarms(newest, cluster_ids)
    if len(candidates) == 1:
        return candidates[0]
    if candidates:
        cause = f"'latest' is ambiguous, because there are {noun}s of {len(candidates)} swarms"
    else:
        cause = f"there is no {noun} of swarm {' or '.join(cluster_ids)}"
    listing = "; ".join(f"swarm {cluster}: {name}" for cluster, name in newest.items())
    option = say.options({"swarm_archive_cluster_id": "ID"})
    raise Refused(
        f"choose the latest {noun}",
        f"{cause}. The newest of each swarm: {listing}",
        say.text("Choose a swarm with {} (module option cluster_ids), or name the {}", option, noun),
        newest=newest,
    )
