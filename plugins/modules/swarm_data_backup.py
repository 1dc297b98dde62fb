#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_data_backup
short_description: Back up a node's volumes and images
version_added: 1.0.0
description:
  - Streams data from this host to the repository. P(quorate.swarm.backup_data#role) selects the data, and ties the snapshots
    of all nodes into a recovery point.
  - A group that fails does not keep the others from being stored. The module then fails, and still returns RV(stored).
extends_documentation_fragment:
  - quorate.swarm.docker
  - quorate.swarm.daemon
  - quorate.swarm.data_repository
  - quorate.swarm.attributes
attributes:
  check_mode:
    support: partial
    details:
      - It checks that the data exists, and estimates the time and the space of each pause. It does not open the repository.
  idempotent:
    support: none
    details:
      - Every run stores new snapshots.
options:
  groups:
    description: The data to store.
    type: list
    elements: dict
    default: []
    suboptions:
      method:
        description:
          - V(pause) stores the group's data as it is at one moment. It uploads the changed files while they are in use. If more
            change meanwhile, it pauses every container that can write to them for a local copy of these.
            Small data is copied as a whole during the pause.
          - V(dump) stores the output of O(groups[].dump).
          - V(live) uploads the files while they change. The result may be inconsistent.
        type: str
        choices: [pause, dump, live]
        default: pause
      data:
        description: The volumes and bind mounts of the group.
        type: list
        elements: dict
        required: true
        suboptions:
          kind: {description: What it is., type: str, choices: [volume, bind mount], default: volume}
          source: {description: "The name of the volume, or the path on this host.", type: str, required: true}
          lineage:
            description: An identifier that is recorded on this host once the data is stored. Later runs recognize the data by it.
            type: str
            default: ""
            version_added: 1.1.0
          chosen:
            description: Record with O(groups[].data[].lineage) that this copy is the current one, in place of any on another node.
            type: bool
            default: false
            version_added: 1.1.0
          chosen_for:
            description: The tasks, such as V(db.1), for which this copy is chosen.
            type: list
            elements: str
            default: []
            version_added: 1.4.0
          network:
            description:
              - The data is network storage. The module mounts such a volume for itself, and refuses a path that is not on a network file system.
              - Writers on other hosts are not paused.
            type: bool
            default: false
            version_added: 1.1.0
          room:
            description:
              - This host's share of the repository's free bytes, for data that is new to it. If all such data is larger, the
                largest groups are refused before anything is paused.
            type: int
            version_added: 2.0.0
          excludes:
            description:
              - Patterns of the paths to leave out, with the wildcards C(*), C(?), C([a-z]) and C(**). A dump cannot have any.
              - A pattern with a leading slash starts at the root of the data. Any other matches at any depth.
            type: list
            elements: str
            default: []
            version_added: 1.1.0
      task: {description: ID of the task in whose container the dump runs., type: str, default: ""}
      dump: {description: Shell script that writes the dump to standard output., type: str, default: ""}
      fallback:
        description: Whether to store a paused copy of the files if the dump fails, as suits a task that keeps crashing.
        type: bool
        default: false
        version_added: 1.2.0
      targets:
        description: The mount targets that the dump stands for. The script gets them in C(QUORATE_SWARM_TARGETS), one on each line.
        type: list
        elements: str
        default: []
        version_added: 1.1.0
  hooks:
    description:
      - Commands that run in tasks of this host, before and after each group with their data is copied.
      - If O(hooks[].before) fails, the task's data is left out. O(hooks[].after) runs in any case, and stays owed until it has
        succeeded. Each run begins with the commands that are owed, and gives up those that this option no longer has.
    type: list
    elements: dict
    default: []
    version_added: 2.0.0
    suboptions:
      service: {description: The name of the task's service., type: str, required: true}
      slot: {description: "The task's slot, or V(0) for any task of the service on this host.", type: int, default: 0}
      before: {description: Shell script that runs first., type: str, default: ""}
      after: {description: Shell script that runs as soon as the copy is safe., type: str, default: ""}
      timeout: {description: Seconds that each script may take., type: int, default: 300}
      sources: {description: The volumes and paths to which the task writes., type: list, elements: str, default: []}
  optional_paths:
    description:
      - Small files and directories to store after everything else, without a pause.
      - One that is too large or cannot be stored only causes a note.
    type: list
    elements: dict
    default: []
    version_added: 1.3.0
    suboptions:
      source: {description: The path on this host., type: str, required: true}
      excludes: {description: "As O(groups[].data[].excludes).", type: list, elements: str, default: []}
  images:
    description: IDs of the images to store.
    type: list
    elements: str
    default: []
  optional_images:
    description: Those of O(images) that only cause a note if the engine lacks their layers, and so cannot export them.
    type: list
    elements: str
    default: []
    version_added: 1.2.0
  extra_images:
    description: Further images, which are stored last. One that cannot be stored is only reported in RV(skipped_images).
    type: list
    elements: dict
    default: []
    version_added: 1.3.0
    suboptions:
      id: {description: Its ID., type: str, required: true}
      size: {description: Bytes that must be free in the data root for its export., type: int, default: 0}
  image_snapshots:
    description:
      - By image ID, the snapshot that an earlier run has returned for it. The new snapshot takes its content from that one
        instead of an export, unless O(full_copy) is set or the repository lacks a part of it.
    type: dict
    default: {}
    version_added: 1.3.0
  only_measure:
    description: Store nothing, and return RV(new_sizes).
    type: bool
    default: false
    version_added: 2.0.0
  store:
    description:
      - The host's store in C(swarm_data_repository), as the role has prepared it. It has no effect with O(repository).
      - By default, the task uses or creates the host's store for the swarm that a tag C(swarm=ID) names.
    type: str
    version_added: 2.0.0
  tags:
    description: Tags for the snapshots.
    type: list
    elements: str
    default: []
  private_paths:
    description:
      - Files and directories that must not reach the repository, such as the directory of the raft archives.
      - Data that contains one of them or lies in one is refused, also if a link or a mount leads there. The same always applies
        to the state directory, its quarantines and kept keys, and the engine's directory C(containers).
    type: list
    elements: path
    default: []
    version_added: 1.1.0
  time_limit:
    description:
      - Seconds for all work on this host. V(0) sets no limit.
      - Small data is stored first, then dumps, images and large data. A dump leaves a share of the remaining time to the rest.
    type: int
    default: 0
    version_added: 1.1.0
  full_copy:
    description: Read every file, and with V(pause) copy all of them during the pause, instead of only those that have changed.
    type: bool
    default: false
    version_added: 1.2.0
  reread_days:
    description: Days after which unchanged files are read again. That does not lengthen a pause. V(0) reads them in every run.
    type: int
    default: 30
    version_added: 1.2.0
  pause_limit:
    description:
      - Seconds that containers may stay paused. A copy that takes longer is abandoned.
      - A dump that reports that it has blocked writes for longer is stored, and gets an entry in RV(notes).
    type: int
    default: 60
  wait_timeout:
    description: Seconds to wait until containers that were paused pass their health checks again.
    type: int
    default: 120
  dead_man_timeout:
    description:
      - If the module is killed or hangs, the host unpauses the containers and runs O(hooks[].after) by itself.
        That needs systemd, and V(0) disables it.
        Any other value has no effect, because O(pause_limit) sets the time.
    type: int
    default: 300
  run:
    description:
      - Names the playbook run in the data lock of the host, so that a run that is refused can name it.
      - It has the strings C(id), which is the same in all steps of one run, C(operation) and C(controller). The optional list
        C(replaces) has the IDs of runs that have ended, whose reservations are ignored.
    type: dict
    version_added: 1.1.0
seealso:
  - module: quorate.swarm.swarm_data_restore
"""

EXAMPLES = r"""
- name: Store two volumes as they are at one moment
  quorate.swarm.swarm_data_backup:
    repository: s3:https://s3.example.org/volumes
    password: "{{ vault_restic_password }}"
    groups:
      - data: [{source: shop_db}, {source: shop_uploads}]
"""

RETURN = r"""
new_sizes:
  description: With O(only_measure), the bytes that each group would add to the repository, going by its data with a C(room).
  returned: always
  type: list
  elements: int
  version_added: 2.0.0
stored:
  description: The volumes and bind mounts that were stored.
  returned: always
  type: list
  elements: dict
  contains:
    kind: {description: V(volume) or V(bind mount)., type: str}
    source: {description: Its name or path., type: str}
    method: {description: How it was copied., type: str}
    created: {description: When the copy began., type: str}
    snapshot: {description: "The ID of its snapshot, or the beginning of it.", type: str}
    entry: {description: The file or directory at the top of the snapshot., type: str}
    size: {description: Bytes in the snapshot., type: int}
    allocated: {description: Bytes that it takes on this host without the excluded paths., type: int}
    files:
      description: The number of regular files in the snapshot, whether they have changed or not. It is null for a dump.
      type: int
      version_added: 1.3.0
    owner: {description: C(UID:GID) of its root., type: str}
    mode: {description: Permissions of its root., type: int}
    directories:
      description: Fingerprints of its directory and of the mounts inside it, by which a restore recognizes their disks.
      type: list
      elements: str
      version_added: 1.4.0
    last_change: {description: "A change time that its content had reached, in seconds since 1970.", type: int, version_added: 1.4.0}
    route:
      description: If its path has a symbolic link, the C(path), C(owner), C(mode) and C(link) of each directory and link on the way.
      type: list
      elements: dict
      version_added: 1.4.0
    mount_point: {description: The mount point of its local file system., type: str, version_added: 1.4.0}
    selinux_label: {description: "The SELinux label of its root, or empty.", type: str, version_added: 1.2.0}
    parents:
      description: For a path of the host, C(UID:GID:MODE) of each directory above it, the nearest first.
      type: list
      elements: str
      version_added: 1.2.0
    options: {description: Driver options of the volume., type: dict}
    labels: {description: Labels of the volume., type: dict}
images:
  description: The C(id), C(snapshot) and C(size) of each image that was stored.
  returned: always
  type: list
  elements: dict
skipped_images:
  description: The problem of each of O(extra_images) that was not stored, by its ID.
  returned: success
  type: dict
  version_added: 1.3.0
unsavable_images:
  description: Those of O(optional_images) that were not stored.
  returned: always
  type: list
  elements: str
  version_added: 1.2.0
added: {description: "Bytes that were new to the repository, before compression.", returned: always, type: int}
paused: {description: Seconds of the longest pause., returned: always, type: float}
pauses:
  description: The names of the C(containers) of each pause, when it C(ended) in seconds since 1970, and its C(seconds).
  returned: always
  type: list
  elements: dict
  version_added: 1.2.0
unpaused:
  description: The sources with the method V(pause) that needed none, because they did not change while they were read.
  returned: always
  type: list
  elements: str
  version_added: 1.2.0
notes: {description: "Problems that did not fail the backup, such as an unhealthy container.", returned: always, type: list, elements: str}
steps: {description: The C(step) and the C(seconds) of each phase., returned: always, type: list, elements: dict}
"""

import typing as t

from ..module_utils.argspec import DAEMON, DEAD_MAN, DOCKER, WAIT
from ..module_utils.data.store.repository import REPOSITORY_OPTIONS
from ..module_utils.data.volumes.locations import DATA_OPTIONS
from ..module_utils.data.volumes.lock import RUN_OPTION
from ..module_utils.data.volumes.owed_hooks import HOOK_OPTIONS
from ..module_utils.module import run
from ..module_utils.operations.backup_data.backup import DataBackup

DATA: dict[str, t.Any] = {
    **DATA_OPTIONS,
    "lineage": {"type": "str", "default": ""},
    "chosen": {"type": "bool", "default": False},
    "chosen_for": {"type": "list", "elements": "str", "default": []},
    "network": {"type": "bool", "default": False},
    "room": {"type": "int"},
    "excludes": {"type": "list", "elements": "str", "default": []},
}
GROUP: dict[str, t.Any] = {
    "method": {"type": "str", "choices": ["pause", "dump", "live"], "default": "pause"},
    "data": {"type": "list", "elements": "dict", "required": True, "options": DATA},
    "task": {"type": "str", "default": ""},
    "dump": {"type": "str", "default": ""},
    "fallback": {"type": "bool", "default": False},
    "targets": {"type": "list", "elements": "str", "default": []},
}
OPTIONAL_PATH: dict[str, t.Any] = {"source": DATA["source"], "excludes": DATA["excludes"]}
ARGUMENTS: dict[str, t.Any] = {
    "groups": {"type": "list", "elements": "dict", "default": [], "options": GROUP},
    "hooks": {"type": "list", "elements": "dict", "default": [], "options": HOOK_OPTIONS},
    "optional_paths": {"type": "list", "elements": "dict", "default": [], "options": OPTIONAL_PATH},
    "images": {"type": "list", "elements": "str", "default": []},
    "extra_images": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"id": {"type": "str", "required": True}, "size": {"type": "int", "default": 0}},
    },
    "image_snapshots": {"type": "dict", "default": {}},
    "optional_images": {"type": "list", "elements": "str", "default": []},
    "only_measure": {"type": "bool", "default": False},
    "store": {"type": "str"},
    "tags": {"type": "list", "elements": "str", "default": []},
    "private_paths": {"type": "list", "elements": "path", "default": []},
    "time_limit": {"type": "int", "default": 0},
    "full_copy": {"type": "bool", "default": False},
    "reread_days": {"type": "int", "default": 30},
    "pause_limit": {"type": "int", "default": 60},
}


def main() -> None:
    run(
        lambda host: DataBackup(host).run(),
        {**DOCKER, **DAEMON, **WAIT, **DEAD_MAN, **REPOSITORY_OPTIONS, **RUN_OPTION, **ARGUMENTS},
    )


if __name__ == "__main__":
    main()
