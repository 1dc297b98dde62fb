#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_restore
short_description: Restore a node's volumes and images
version_added: 1.0.0
description:
  - Downloads every snapshot beside its destination, and then moves the data into place. It deletes no existing data,
    except with O(in_place).
  - A wrong password, a missing snapshot, a lack of space and data that is in use are refused before anything is changed.
  - A copy inside another one is authoritative for its part, and each of the two is kept or restored by itself. Of two copies of
    one real path, a dump is used, or else the first.
  - A local file system that is mounted inside a destination stays mounted, and gets its part of the copy.
  - Except with O(in_place), the authorized keys and the directory C(.ansible) of the user who has logged in stay as they are.
  - After an interruption, run it again. It keeps finished downloads, and with restic 0.17 or newer continues those of files.
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.data_repository
  - quorate.swarm.data_repository.snapshots
  - quorate.swarm.attributes
attributes:
  idempotent:
    support: partial
    details:
      - With O(existing=set_aside), every run restores again unless O(resume=true).
options:
  state:
    description:
      - V(restored) downloads the data and moves it into place.
      - V(downloaded) only downloads it, which is possible while it is in use.
      - V(reserved) only takes or renews the reservation for O(run).
      - V(saved) only stores the data that O(in_place) will overwrite.
      - V(moved) moves such downloads into place. It needs the repository only with O(in_place).
      - V(cleaned) removes the downloads and the records of the progress.
      - V(listed) only returns RV(staged). It searches all volumes, the paths that have been backed up, and O(data).
      - V(reverted) takes back the moves of an unfinished restore for O(data). Its previous data is then in place again.
      - V(discarded) removes the downloads and records that V(listed) finds. Reverted data that was written to is set aside.
      - V(released) only waits until no container uses O(data). Check mode does not wait, and ignores the containers of O(services).
    type: str
    choices: [restored, downloaded, reserved, saved, moved, cleaned, listed, reverted, discarded, released]
    default: restored
  data:
    description: Volumes and bind mounts, for the states that need no O(snapshots).
    type: list
    elements: dict
    default: []
    version_added: 1.1.0
    suboptions:
      kind: {description: What it is., type: str, choices: [volume, bind mount], default: volume}
      source: {description: Its name or path., type: str, required: true}
      options: {description: The driver options of a volume that may not exist., type: dict, default: {}}
  existing:
    description:
      - What to do with a destination that has content. V(keep) leaves it as it is, and does not restore it.
      - Content is a file that is not empty, or a directory with a regular file at any depth, outside the other copies and mounts.
      - With V(keep), O(snapshots[].other_content) can require a proof that the content continues the snapshot.
      - V(set_aside) moves the content to a new volume or path with the suffix C(.before-restore-TIME).
    type: str
    choices: [keep, set_aside]
    default: keep
  services:
    description:
      - IDs of the services that are stopped for the restore. Data that any other container uses is refused.
    type: list
    elements: str
    default: []
  resume:
    description:
      - Count data that an earlier run has moved into place as restored, and keep the record of it until O(state=cleaned).
    type: bool
    default: false
  keep_going:
    description:
      - Restore all other data and images if one snapshot, restore command or image fails, and report that one in RV(data) or
        RV(failed_images). Nothing is put in its place. Check mode reports the failures that can be known beforehand.
      - A problem of the whole host is still an error, such as a repository that cannot be opened or a lack of space.
    type: bool
    default: false
    version_added: 1.1.0
  in_place:
    description:
      - With O(existing=set_aside), store the content of a directory in the repository and overwrite it, which needs no space
        for a second copy. Dumps, network storage and directories with mounts or other copies in them are still set aside.
      - The snapshot is read in full with O(state=downloaded), and the stored content is read back before anything is deleted.
    type: bool
    default: false
    version_added: 1.2.0
  give_up:
    description:
      - With O(state=reverted), end a restore in place that has begun to overwrite data, which is refused otherwise. The
        destination gets its files as they are. Some may be missing or incomplete.
    type: bool
    default: false
    version_added: 1.3.0
  undo_id:
    description: The ID under which O(in_place) stores the current data, in the form V(20260131T020304Z).
    type: str
    version_added: 1.2.0
  cluster_id:
    description: The swarm to which that data belongs.
    type: str
    version_added: 1.2.0
  undo_ids:
    description: The values of O(undo_id) that the stores of other hosts have. The action sets it.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  node_id:
    description: The host's node. With it, O(undo) also finds the data that a release before 2.0.0 has stored.
    type: str
    version_added: 2.0.0
  undo:
    description:
      - An earlier O(undo_id). Each destination then gets the data that was stored under it, instead of its snapshot.
      - The paths that were excluded then stay as they are.
    type: str
    default: ""
    version_added: 1.2.0
  postponed:
    description:
      - IDs of those O(snapshots) that a later call will restore. Parked services are not released on their destinations until then.
      - An empty volume in the data root cannot be mounted meanwhile. If something is written to a destination all the same, the
        later call sets that aside, even with O(existing=keep). O(state=discarded) ends the wait.
      - A snapshot that shares a path with another one is restored at once.
    type: list
    elements: str
    default: []
    version_added: 1.2.0
  required_paths:
    description: Paths that services mount on this host. RV(missing_paths) has those that do not exist after the restore.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  network_paths:
    description: Paths on network storage that should have files. RV(empty_paths) has those that exist without any.
    type: list
    elements: str
    default: []
    version_added: 1.4.0
  routes:
    description: Mounted paths without a snapshot of their own. The links and directories that lead to them are created if they are missing.
    type: list
    elements: dict
    default: []
    version_added: 1.4.0
    suboptions:
      source: {description: The path., type: str, required: true}
      route: {description: "As O(snapshots[].data[].route).", type: list, elements: dict, default: []}
      disposable: {description: Also create the directory that the path leads to., type: bool, default: false}
  run:
    description:
      - Names the playbook run in the data lock of the host, so that a run that is refused can name it.
      - After a step that is not the last, the lock stays reserved for that run for three minutes.
      - It has the strings C(id), which is the same in all steps of one run, C(operation) and C(controller). The optional list
        C(replaces) has the IDs of runs that have ended, whose reservations are ignored.
    type: dict
    version_added: 1.1.0
  wait_timeout:
    description: Seconds to wait until the containers of O(services) have stopped.
    type: int
    default: 120
seealso:
  - module: quorate.swarm.swarm_data_backup
  - module: quorate.swarm.swarm_data_services
"""

EXAMPLES = r"""
- name: Restore a volume unless it has content
  quorate.swarm.swarm_data_restore:
    snapshots:
      - snapshot: "{{ copy.snapshot }}"
        entry: "{{ copy.entry }}"
        data: [{source: shop_db}]
"""

RETURN = r"""
data:
  description: The volumes and bind mounts.
  returned: success
  type: list
  elements: dict
  contains:
    kind: {description: V(volume) or V(bind mount)., type: str}
    source: {description: Its name or path., type: str}
    action: {description: "V(restored), V(replaced) if it had content, V(kept), V(failed), V(overwritten) or V(postponed).", type: str}
    undo: {description: The O(undo_id) of the overwritten data., type: str, version_added: 1.2.0}
    was_postponed: {description: Whether an earlier call has postponed it., type: bool, version_added: 1.2.0}
    was_in_place:
      description: With O(state=downloaded) and O(resume), whether it is skipped because an earlier run has moved it into place.
      type: bool
      version_added: 1.4.0
    used_by:
      description: The containers because of which a postponed snapshot has failed. Its download is kept.
      type: list
      elements: str
      version_added: 1.3.0
    differs:
      description: Whether an optional path keeps other versions of the snapshot's files, although that was not chosen.
      type: bool
      version_added: 1.4.0
    kept_because:
      description:
        - V(survived), V(restored) by an earlier run, V(identical) to the snapshot, or V(chosen) by O(snapshots[].other_content).
          Empty if it is not kept, or is kept without proof.
      type: str
      version_added: 1.4.0
    other_content:
      description:
        - Null unless the destination had content without proof. C(present) and C(backup) each have C(files), C(size) and the
          time C(newest). C(containers) use the content, and C(can_wait) says whether O(postponed) can wait for them to stop.
        - Since 1.5.0, C(outdated_since) has the time of the content's lineage record if that is older than the snapshot.
        - Since 2.0.0, C(may_be_newer) says whether the content has the lineage record of the data, and has missed no backup.
      type: dict
      version_added: 1.4.0
    problem: {description: Why it failed. Empty for other actions., type: str, version_added: 1.1.0}
    set_aside: {description: The volume or path with the previous content. Empty if none was moved., type: str}
has_work:
  description:
    - Whether the call downloads or puts in place any data, or adds an image, a link, a volume or the record of kept data.
      A snapshot that has failed or is postponed does not count.
    - It keeps its value in a task with C(changed_when).
  returned: success
  type: bool
  version_added: 1.4.0
images: {description: Names of the images that were missing., returned: success, type: list, elements: str}
skipped_images:
  description: The problem of each optional image that could not be loaded, by its name.
  returned: success
  type: dict
  version_added: 1.3.0
failed_images:
  description: The problem of each image that could not be loaded, by its name.
  returned: success
  type: dict
  version_added: 1.1.0
created_paths:
  description: The target of each new symbolic link, by its path. It is empty for a new disposable directory.
  returned: success
  type: dict
  version_added: 1.4.0
empty_paths:
  description: The entries of O(network_paths) that exist, but have no files.
  returned: success
  type: list
  elements: str
  version_added: 1.4.0
missing_paths:
  description:
    - The entries of O(required_paths) that do not exist after the restore.
    - Check mode takes a path inside a copy that will be restored to be a part of that copy.
  returned: success
  type: list
  elements: str
  version_added: 1.1.0
notes:
  description: What happens to each file system that is mounted inside the restored data, and to reverted data that is kept.
  returned: success
  type: list
  elements: str
  version_added: 1.1.0
staged:
  description: What an unfinished restore had left before this call, with O(state=listed), O(state=reverted) and O(state=discarded).
  returned: success
  type: list
  elements: dict
  version_added: 1.1.0
  contains:
    kind: {description: V(volume) or V(bind mount)., type: str}
    source: {description: Its name or path., type: str}
    path: {description: The real path of its content., type: str}
    undo: {description: The O(undo_id) of a restore in place., type: str, version_added: 1.2.0}
    files: {description: Where a restore in place has the partly overwritten files., type: str, version_added: 1.3.0}
    is_awaited: {description: "Whether its data was postponed, and has not arrived.", type: bool, version_added: 1.3.0}
    network: {description: Whether it is network storage., type: bool}
    progress: {description: "V(downloaded), V(moving), V(moved), or V(unused) if there is nothing whole to move.", type: str}
    set_aside: {description: The volume or path for the previous content. Empty before the move and without such content., type: str}
steps: {description: The C(step) and the C(seconds) of each phase., returned: success, type: list, elements: dict}
severities:
  description: V(warning) or V(error) for each such line of this result, by its path of keys and indexes.
  returned: when there are such lines
  type: dict
"""

import typing as t

from ..module_utils.argspec import DAEMON, DOCKER, WAIT
from ..module_utils.data.files.routes import ROUTE_OPTION
from ..module_utils.data.store.repository import REPOSITORY_OPTIONS
from ..module_utils.data.volumes.locations import DATA_OPTIONS
from ..module_utils.data.volumes.lock import RUN_OPTION
from ..module_utils.module import run
from ..module_utils.operations.downloads.download import DOWNLOAD_OPTIONS
from ..module_utils.operations.restore_data.restore import restore_data

ARGUMENTS: dict[str, t.Any] = {
    "state": {
        "type": "str",
        "choices": [
            "restored",
            "downloaded",
            "reserved",
            "saved",
            "moved",
            "cleaned",
            "listed",
            "reverted",
            "discarded",
            "released",
        ],
        "default": "restored",
    },
    "data": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {**DATA_OPTIONS, "options": {"type": "dict", "default": {}}},
    },
    "existing": {"type": "str", "choices": ["keep", "set_aside"], "default": "keep"},
    "services": {"type": "list", "elements": "str", "default": []},
    "resume": {"type": "bool", "default": False},
    "keep_going": {"type": "bool", "default": False},
    "in_place": {"type": "bool", "default": False},
    "give_up": {"type": "bool", "default": False},
    "undo_id": {"type": "str"},
    "cluster_id": {"type": "str"},
    "undo": {"type": "str", "default": ""},
    "undo_ids": {"type": "list", "elements": "str", "default": []},
    "node_id": {"type": "str"},
    "postponed": {"type": "list", "elements": "str", "default": []},
    "routes": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "source": {"type": "str", "required": True},
            "route": ROUTE_OPTION,
            "disposable": {"type": "bool", "default": False},
        },
    },
    "network_paths": {"type": "list", "elements": "str", "default": []},
    "required_paths": {"type": "list", "elements": "str", "default": []},
}


def main() -> None:
    options = {**DOCKER, **DAEMON, **WAIT, **REPOSITORY_OPTIONS, **DOWNLOAD_OPTIONS, **RUN_OPTION, **ARGUMENTS}
    run(restore_data, options, required_if=[("in_place", True, ["undo_id", "cluster_id"])])


if __name__ == "__main__":
    main()
