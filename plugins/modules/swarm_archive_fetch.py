#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_archive_fetch
short_description: Fetch an archive of Docker Swarm state from a directory or a restic repository of this host
version_added: 0.1.0
description:
  - Brings an archive from this host to the controller. It is streamed, however large it is and whoever logs in.
  - Without O(archive), it lists those that are there.
extends_documentation_fragment:
  - quorate.swarm.place
  - quorate.swarm.attributes
options:
  archive:
    description:
      - Path of the archive, or its file name in O(directory) or the repository.
      - V(latest) is the newest archive of one swarm there, see O(cluster_ids).
    type: str
  cluster_ids:
    description:
      - The swarms that V(latest) may refer to, by cluster ID. By default any swarm.
      - Exactly one of them must have archives there. Otherwise the module fails, and lists the newest archive of each swarm.
    type: list
    elements: str
    default: []
  place:
    description: Take the directory or repository from this entry of the variable C(swarm_copies), counted from 0.
    type: int
  to:
    description: The inventory host that should have the archive. If that is this host, the archive is not brought to the controller.
    type: str
  recipients:
    description: Public keys of age, or of ssh, for which the archive is encrypted before it leaves this host.
    type: list
    elements: str
    default: []
  folder:
    description: A folder on this host for what has to be written. By default a temporary one.
    type: path
requirements:
  - age, with O(recipients)
seealso:
  - module: quorate.swarm.swarm_archive_copy
"""

EXAMPLES = r"""
- name: Fetch the newest archive
  quorate.swarm.swarm_archive_fetch:
    repository_file: /etc/quorate/repository
    password_file: /etc/quorate/password
    archive: latest
  register: fetched

- name: Bring it to another host
  quorate.swarm.swarm_archive_copy:
    archive: "{{ fetched.path }}"
  delegate_to: spare1
"""

RETURN = r"""
archives:
  description: The archives that are there, newest first, as O(archive) takes them.
  returned: when no archive was asked for
  type: list
  elements: str
place: {description: "Where they are, in words.", returned: when no archive was asked for, type: str}
name: {description: File name of the archive., returned: when an archive was asked for, type: str}
cluster_id:
  description: The ID of its swarm, from the file name. Empty if the file was renamed.
  returned: when an archive was asked for
  type: str
path:
  description: Where the archive is now, in a temporary folder of the controller, or on this host.
  returned: when an archive was asked for
  type: str
remote_src:
  description: Whether it is on this host, and not on the controller.
  returned: when an archive was asked for
  type: bool
checksum: {description: Its SHA-256., returned: when an archive was asked for, type: str}
"""

import os
import shutil
import typing as t
from pathlib import Path

from ..module_utils.archive.manifest import ENCRYPTED, cluster_of_name
from ..module_utils.archive.places import ONE_PLACE, PLACE_ARGUMENTS, Directory, Place, place_of
from ..module_utils.errors import CopyFailed, Refused
from ..module_utils.host.files import new_file, remove_leftovers, told_as
from ..module_utils.module import Host, run

ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "str"},
    "cluster_ids": {"type": "list", "elements": "str", "default": []},
    "place": {"type": "int"},  # for the action plugin
    "to": {"type": "str"},  # for the action plugin
    "recipients": {"type": "list", "elements": "str", "default": []},
    "folder": {"type": "path"},
}


def latest(names: t.Sequence[str], cluster_ids: t.Sequence[str]) -> str:
    """Choose the newest archive of the swarm that is meant, from names that are sorted newest first.

    Raises:
        Refused: None of the given swarms has an archive, or more than one has.
    """
    newest: dict[str, str] = {}
    for name in names:
        newest.setdefault(cluster_of_name(name), name)
    candidates = [cluster for cluster in newest if not cluster_ids or cluster in cluster_ids]
    if len(candidates) == 1:
        return newest[candidates[0]]
    if candidates:
        cause = f"'latest' is ambiguous, because there are archives of {len(candidates)} swarms"
    else:
        cause = f"there is no archive of swarm {' or '.join(cluster_ids)}"
    listing = "; ".join(f"swarm {cluster}: {name}" for cluster, name in newest.items())
    raise Refused(
        "choose the latest archive",
        f"{cause}. The newest of each swarm: {listing}",
        "Choose a swarm with -e swarm_archive_cluster_id=ID (module option cluster_ids), or name the archive",
        newest=newest,
    )


def chosen(place: Place, wanted: str, cluster_ids: t.Sequence[str]) -> str:
    """The name of the archive that is wanted. Raises CopyFailed when it is not there."""
    names = place.archives()
    if wanted == "latest" and names:
        return latest(names, cluster_ids)
    if wanted not in names:
        raise CopyFailed(
            f"fetch {wanted if wanted != 'latest' else 'the newest archive'}",
            f"it is not there, but {', '.join(names[:5]) or 'no archive of a swarm'}",
            "Give the name of one that is there",
        )
    return wanted


def encrypt(host: Host, archive: Path, target: Path) -> None:
    """Encrypt an archive for its recipients. Raises CopyFailed."""
    if not shutil.which("age"):
        raise CopyFailed(f"encrypt {archive}", "there is no age", "Install age on this host")
    words = [word for recipient in host.params["recipients"] for word in ("--recipient", recipient)]
    status, dummy, said = host.run(["age", "--encrypt", *words, "--output", str(target), str(archive)])
    if status:
        raise CopyFailed(f"encrypt {archive}", said.strip(), "Correct the recipients")


def hand_out(host: Host, place: Place, archive: Path) -> dict[str, t.Any]:
    """Give an archive to whoever logs in, encrypted if that is wanted."""
    folder = Path(host.params["folder"])
    remove_leftovers(folder)
    owner = folder.stat().st_uid
    if host.params["recipients"]:
        path = folder / f"{archive.name}{ENCRYPTED}"
        encrypt(host, archive, path)
    elif isinstance(place, Directory) and owner == os.geteuid():
        path = archive
    else:
        path = folder / archive.name
        with new_file(path) as file:
            place.read(archive.name, file)
    if path.parent == folder:
        os.chown(str(path), owner, -1)
    return {
        "changed": False,
        "name": archive.name,
        "cluster_id": cluster_of_name(archive.name),
        "path": str(path),
        "checksum": Directory(path.parent).read(path.name),
    }


def fetch(host: Host) -> dict[str, t.Any]:
    wanted, directory = host.params["archive"] or "", Path(host.params["directory"] or "")
    archive = Path(wanted)
    with told_as(f"fetch {archive}"):
        if archive.is_absolute():
            return hand_out(host, Directory(archive.parent), archive)
        place = place_of(host.params, os.environ)
        if wanted:
            return hand_out(host, place, directory / chosen(place, wanted, host.params["cluster_ids"]))
        names = [str(directory / name) for name in place.archives()]
        return {"changed": False, "archives": names, "place": host.params["directory"] or "the restic repository"}


def main() -> None:
    run(fetch, {**PLACE_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_PLACE)


if __name__ == "__main__":
    main()
