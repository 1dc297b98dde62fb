#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_archive_fetch
short_description: Fetch a stored archive
version_added: 0.1.0
description:
  - Transfers an archive from this host to the controller. The file is streamed, regardless of its size and the remote
    user.
  - Without O(archive), lists the available archives.
extends_documentation_fragment:
  - quorate.swarm.place
  - quorate.swarm.restic
  - quorate.swarm.attributes
options:
  archive:
    description:
      - Path of the archive, or its file name in O(directory) or the repository.
      - V(latest) is the newest archive of one swarm there, see O(cluster_ids). V(/srv/backups/latest) is the newest in that directory.
      - A copied state directory is packed into one file. A directory that contains exactly one archive stands for that archive.
    type: str
  relative_to:
    description:
      - The directory at which a relative O(archive) starts. A file name is looked up there as well as in O(directory).
      - On the controller, the default is the working directory of Ansible. Other hosts refuse a relative path without it.
    type: path
  cluster_ids:
    description:
      - The swarms that V(latest) may refer to, by cluster ID. By default any swarm.
      - Since 1.4.0, an entry V(*) allows any swarm if none of the listed ones has an archive.
      - Exactly one of them must have archives there. Otherwise the module fails, and lists the newest archive of each swarm.
    type: list
    elements: str
    default: []
  place:
    description: Take the directory or repository from this entry of the variable C(swarm_copies), counted from 0.
    type: int
  to:
    description:
      - The inventory host that needs the archive. If that is this host, nothing is transferred to the controller.
    type: str
  recipients:
    description: The age or SSH public keys for which the archive is encrypted before it leaves this host.
    type: list
    elements: str
    default: []
  folder:
    description: Directory on this host for intermediate files. Defaults to a temporary directory.
    type: path
  use_cache:
    description: Whether restic may use its cache on this host. The cache can hide damage that a new host would meet.
    type: bool
    default: true
    version_added: 1.3.0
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

- name: Copy the archive to another host
  quorate.swarm.swarm_archive_copy:
    archive: "{{ fetched.path }}"
  delegate_to: spare1
"""

RETURN = r"""
archives:
  description: The available archives, newest first, in the form that O(archive) accepts.
  returned: without O(archive)
  type: list
  elements: str
renamed:
  description: The other files in O(directory) that have a manifest. Maps the path of each to its original file name.
  returned: without O(archive)
  type: dict
source:
  description: The absolute path at which the archive was found, or its name in the repository.
  returned: with O(archive)
  type: str
place: {description: "Description of the directory or repository.", returned: without O(archive), type: str}
name: {description: File name of the archive., returned: with O(archive), type: str}
cluster_id:
  description: The ID of its swarm, from the file name or the manifest. Empty if neither can be read.
  returned: with O(archive)
  type: str
path:
  description: Current path of the archive, in a temporary directory on the controller or on this host.
  returned: with O(archive)
  type: str
remote_src:
  description: Whether it is on this host, and not on the controller.
  returned: with O(archive)
  type: bool
earlier_swarms:
  description:
    - The newest archive of each swarm whose backups ended before those of RV(cluster_id) began, by cluster ID.
    - Empty unless O(archive) is V(latest) and O(cluster_ids) contains V(*).
  returned: with O(archive)
  type: dict
  version_added: 1.4.0
checksum: {description: Its SHA-256., returned: with O(archive), type: str}
"""

import os
import shutil
import typing as t
from pathlib import Path

from ..module_utils import say
from ..module_utils.archive import choice
from ..module_utils.archive.listing import describe, renamed_archives
from ..module_utils.archive.manifest import ENCRYPTED, cluster_of_name
from ..module_utils.archive.packing import pack
from ..module_utils.archive.places import ONE_PLACE, PLACE_ARGUMENTS, Directory, Place, place_of
from ..module_utils.archive.readers.signatures import Format, format_of
from ..module_utils.errors import CopyFailed
from ..module_utils.host.files import remove_leftovers, translate_os_errors, write_atomically
from ..module_utils.module import Host, run
from ..module_utils.parsing.text import unquoted
from ..module_utils.results.archive_fetch import ArchiveListing, FetchedArchive

REPOSITORY = "the restic repository"
ARGUMENTS: dict[str, t.Any] = {
    "archive": {"type": "str"},
    "cluster_ids": {"type": "list", "elements": "str", "default": []},
    "place": {"type": "int"},  # for the action plugin
    "to": {"type": "str"},  # for the action plugin
    "recipients": {"type": "list", "elements": "str", "default": []},
    "relative_to": {"type": "path"},
    "folder": {"type": "path"},
    "use_cache": {"type": "bool", "default": True},
}


def encrypt(host: Host, archive: Path, target: Path) -> None:
    """Encrypt an archive for its recipients. Raises CopyFailed."""
    if not shutil.which("age"):
        raise CopyFailed(
            f"encrypt {archive}",
            "age is not installed",
            "Install age on this host, or run quorate.swarm.prepare with " + say.options({"prepare_programs": "age"}),
        )
    words = [word for recipient in host.params["recipients"] for word in ("--recipient", recipient)]
    status, dummy, stderr = host.run(["age", "--encrypt", *words, "--output", str(target), str(archive)])
    if status:
        raise CopyFailed(f"encrypt {archive}", say.quoted(stderr.strip()), "Correct the recipients")


def transfer_name(archive: Path) -> str:
    """Return the name under which a file is passed on. It ends in .age if the file has to be decrypted."""
    found = format_of(archive)
    if found is Format.AGE and archive.suffix != ENCRYPTED:
        return archive.name + ENCRYPTED
    if found not in (Format.AGE, None) and archive.suffix == ENCRYPTED:
        return archive.stem
    return archive.name


def prepare_transfer(host: Host, archive: Path, folder: Path) -> Path:
    """Return a backup of this host as one file for the owner of the folder, encrypted if that is wanted."""
    if archive.is_dir():
        packed = folder / "swarm_directory.tar.gz"
        for warning in pack(archive, packed):
            host.warn(warning)
        archive = packed
    if host.params["recipients"]:
        path = folder / f"{archive.name}{ENCRYPTED}"
        encrypt(host, archive, path)
        return path
    path = folder / transfer_name(archive)
    if path == archive or (path.name == archive.name and folder.stat().st_uid == os.geteuid()):
        return archive
    with write_atomically(path) as file:
        Directory(archive.parent).read(archive.name, file)
    return path


def hand_out(host: Host, archive: Path, source: str, rivals: t.Mapping[str, str]) -> FetchedArchive:
    """Make an archive readable for the remote user. `rivals` are the archives to search for earlier swarms."""
    folder = Path(host.params["folder"])
    path = prepare_transfer(host, archive, folder)
    if path.parent == folder:
        os.chown(str(path), folder.stat().st_uid, -1)
    cluster = cluster_of_name(archive.name)
    if not cluster and (manifest := describe(archive, quick=True).manifest):
        cluster = manifest["cluster"]["id"]
    return FetchedArchive(
        name=archive.name,
        source=source,
        cluster_id=cluster,
        path=str(path),
        checksum=Directory(path.parent).read(path.name),
        earlier_swarms=choice.earlier_swarms(rivals, cluster),
    )


def opened_place(host: Host) -> Place:
    """Return the place of the archives. A repository that does not answer is refused long before a transfer's timeout."""
    place = place_of(host.params, os.environ)
    if not host.params["directory"]:
        place.prepare(initialize=False, check_mode=True)
    return place


def listing(host: Host) -> ArchiveListing:
    directory = host.params["directory"] or ""
    renamed = renamed_archives(Path(directory)) if directory else {}
    return ArchiveListing(
        archives=[str(Path(directory, name)) for name in opened_place(host).archives()],
        renamed={str(Path(directory, name)): original for name, original in renamed.items()},
        place=directory or REPOSITORY,
    )


def is_swarm_assumed(host: Host, wanted: str) -> bool:
    """Whether `latest` prefers a swarm that the user has not named."""
    return choice.is_latest(os.path.basename(wanted)) and choice.ELSE_ANY in host.params["cluster_ids"]


def fetch_from_repository(host: Host, wanted: str) -> FetchedArchive:
    place = opened_place(host)
    names = place.all_archives() if choice.is_latest(wanted) else place.archives()
    archives = choice.newest_first(names, {})
    name = choice.choose_among(wanted, archives, REPOSITORY, host.params["cluster_ids"])
    path = Path(host.params["folder"], name)
    with write_atomically(path) as file:
        place.read(name, file)
    return hand_out(host, path, source=name, rivals=archives if is_swarm_assumed(host, wanted) else {})


def fetch(host: Host) -> FetchedArchive | ArchiveListing:
    params = host.params
    wanted = unquoted(host.params["archive"])
    with translate_os_errors(f"fetch {wanted}" if wanted else "list the archives"):
        if not wanted:
            return listing(host)
        remove_leftovers(Path(params["folder"]))
        if choice.is_path(wanted):
            archive = choice.choose_by_path(wanted, params["relative_to"], params["cluster_ids"])
        elif params["directory"]:
            archive = choice.choose_in_directory(
                wanted, Path(params["directory"]), params["relative_to"], params["cluster_ids"]
            )
        else:
            return fetch_from_repository(host, wanted)
        rivals = choice.archives_in(archive.parent) if is_swarm_assumed(host, wanted) else {}
        return hand_out(host, archive, source=str(archive), rivals=rivals)


def main() -> None:
    run(fetch, {**PLACE_ARGUMENTS, **ARGUMENTS}, mutually_exclusive=ONE_PLACE)


if __name__ == "__main__":
    main()
