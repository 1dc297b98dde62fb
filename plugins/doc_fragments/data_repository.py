# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of REPOSITORY_OPTIONS in data/store/repository.py, and of DOWNLOAD_OPTIONS in operations/downloads/download.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  repository:
    description:
      - Address of the restic repository with the volumes, as this host reaches it.
      - Without this option and O(environment), the task uses C(swarm_data_repository). The host then gets only
        its own store, and the snapshots that the task names.
    type: str
  password:
    description: Password of O(repository).
    type: str
  environment:
    description: Environment variables of restic as C(NAME=value), such as the credentials of its backend.
    type: list
    elements: str
    default: []
  loan_address:
    description: The restic repository in which the controller lends snapshots of other hosts for this task. The action sets it.
    type: str
    version_added: 2.0.0
  loan_password:
    description: The password of O(loan_address).
    type: str
    version_added: 2.0.0
  loan_snapshots:
    description: For the ID of each lent snapshot, the ID that it has at O(loan_address).
    type: dict
    default: {}
    version_added: 2.0.0
  transfer_timeout:
    description: Seconds that each upload, download or command in a container may take.
    type: int
    default: 21600
  stall_timeout:
    description:
      - Seconds that a transfer of files may make no progress. V(0) sets no such limit.
      - With any other value, a transfer that makes progress may take any time. O(transfer_timeout) then limits the time
        for which a command in a container may neither read nor print.
    type: int
    default: 0
    version_added: 1.2.0
  limit_upload:
    description: Highest rate of uploads in KiB/s. V(0) sets no limit.
    type: int
    default: 0
    version_added: 1.1.0
  limit_download:
    description: Highest rate of downloads in KiB/s. V(0) sets no limit.
    type: int
    default: 0
    version_added: 1.1.0
requirements:
  - restic 0.14 or newer
  - the docker command
notes:
  - The engine must run on this host, because the module reads and writes the directories of its volumes.
"""

    SNAPSHOTS = r"""
options:
  snapshots:
    description: The snapshots to read, with the values of the recovery point's manifest.
    type: list
    elements: dict
    default: []
    suboptions:
      snapshot: {description: Its full ID., type: str, required: true}
      entry: {description: The file or directory at its top., type: str, default: data}
      optional:
        description: Restore it only where it is missing, and go on without it if it fails. A test restore ignores this.
        type: bool
        default: false
        version_added: 1.3.0
      other_content:
        description:
          - What a restore that keeps existing data does with content that does not provably continue this snapshot.
          - V(unchecked) looks for no proof. V(fail) fails the snapshot, and keeps parked services away from the content.
            V(keep) records the content as the data of the snapshot. V(set_aside) restores the snapshot.
          - Since 2.0.0, V(set_aside_unrelated) acts like V(fail) for content that has the lineage record of the data and has
            missed no backup, and else like V(set_aside). V(replace) also sets aside content that has provably survived.
          - With any value but V(unchecked), an optional snapshot adds the files that its directory lacks.
        type: str
        choices: [unchecked, fail, keep, set_aside, set_aside_unrelated, replace]
        default: unchecked
        version_added: 1.4.0
      hooks:
        description: The commands that the host runs once it has put this data in place, and their tasks have started.
        type: list
        elements: dict
        default: []
        version_added: 2.0.0
        suboptions:
          service: {description: The name of the task's service., type: str, required: true}
          slot: {description: "The task's slot, or V(0) for any task of the service on this host.", type: int, default: 0}
          before: {description: Not used here., type: str, default: ""}
          after: {description: The shell script., type: str, default: ""}
          timeout: {description: Seconds that it may take., type: int, default: 300}
          sources: {description: Not used here., type: list, elements: str, default: []}
      restore:
        description:
          - For a dump, the shell script that builds the files. It runs in a new container without a network, with the dump as
            its input and empty directories mounted. C(QUORATE_SWARM_TARGETS) has their targets, one on each line.
        type: str
        default: ""
      image: {description: The image of that container., type: str, default: ""}
      user: {description: The user of that container., type: str, default: ""}
      environment:
        description: Variables of that container. They appear in process lists, so none may be secret.
        type: dict
        default: {}
        version_added: 1.1.0
      data:
        description: The destination. A dump may have several.
        type: list
        elements: dict
        required: true
        suboptions:
          kind: {description: What it is., type: str, choices: [volume, bind mount], default: volume}
          source: {description: "The name of the volume, or the path on this host.", type: str, required: true}
          size: {description: Bytes in the snapshot., type: int, default: 0}
          allocated: {description: Bytes that the original took on its disk., type: int, default: 0}
          target: {description: "For a dump, its path in the container.", type: str, default: ""}
          owner: {description: "For a dump, C(UID:GID) of its root.", type: str, default: "0:0"}
          id_range:
            description: The C(UID:GID) that root in a container had on the original host. A host with another one is refused.
            type: str
            default: ""
            version_added: 1.2.0
          mode: {description: "For a dump, the permissions of its root.", type: int, default: 493}
          selinux_label:
            description: For a dump, the SELinux label of its root, which its files inherit.
            type: str
            default: ""
            version_added: 1.2.0
          route:
            description: As M(quorate.swarm.swarm_data_backup) returns it. A restore creates the links and directories that are missing.
            type: list
            elements: dict
            default: []
            version_added: 1.4.0
          mount_point:
            description: The mount point of its former file system. A restore warns if the data goes to a file system above that.
            type: str
            default: ""
            version_added: 1.4.0
          parents:
            description: C(UID:GID:MODE) for the directories above its path that have to be created, the nearest first.
            type: list
            elements: str
            default: []
            version_added: 1.2.0
          options: {description: Driver options for a volume that has to be created., type: dict, default: {}}
          labels: {description: Labels for a volume that has to be created., type: dict, default: {}}
          lineage:
            description: An identifier that a restore records on this host once the data is in place.
            type: str
            default: ""
            version_added: 1.1.0
          created: {description: "When the copy was made, such as V(2026-01-31T02:03:04Z).", type: str, default: "", version_added: 1.4.0}
          directories:
            description: The fingerprints of the original directory, and of the mounts inside it.
            type: list
            elements: str
            default: []
            version_added: 1.4.0
          last_change: {description: A change time that the original had reached., type: int, default: 0, version_added: 1.4.0}
          unrecorded:
            description: The copy was made on this very node, by a release that recorded no lineage.
            type: bool
            default: false
            version_added: 1.4.0
          excludes:
            description: Patterns of the paths that the snapshot lacks. A restore in place leaves them as they are.
            type: list
            elements: str
            default: []
            version_added: 1.2.0
          network:
            description:
              - The data is network storage. The module mounts such a volume for itself, and refuses a path that is not on a network file system.
              - The caller must stop its users on other nodes before it is replaced.
            type: bool
            default: false
            version_added: 1.1.0
          chosen:
            description: Record with the lineage that this copy is the current one, in place of any on another node.
            type: bool
            default: false
            version_added: 1.1.0
          chosen_for:
            description: The tasks, such as V(db.1), for which this copy is chosen.
            type: list
            elements: str
            default: []
            version_added: 1.4.0
  images:
    description: The images to load first, unless the engine has them.
    type: list
    elements: dict
    default: []
    suboptions:
      id: {description: Its ID., type: str, required: true}
      snapshot: {description: The full ID of its snapshot., type: str, required: true}
      size: {description: Bytes in the snapshot., type: int, default: 0}
      tags: {description: Its tags. A tag that exists is not changed., type: list, elements: str, default: []}
      digests:
        description: Its names C(NAME@DIGEST) in registries. The containerd store first pulls those that the saved image has lost.
        type: list
        elements: str
        default: []
        version_added: 1.3.0
      allocated: {description: Bytes that it took in the image store., type: int, default: 0, version_added: 1.3.0}
      optional: {description: Continue without it if it cannot be loaded., type: bool, default: false, version_added: 1.3.0}
      architecture:
        description:
          - The architecture of the engine that saved it, such as C(arm64). An engine of another one loads a variant instead, or pulls the image by its digest.
          - If it is empty, a restore tries that pull before it loads the image.
        type: str
        default: ""
        version_added: 1.4.0
      variants:
        description: The same image, as saved for other architectures.
        type: list
        elements: dict
        default: []
        version_added: 1.4.0
        suboptions:
          architecture: {description: The architecture of the engine that saved it., type: str, required: true}
          snapshot: {description: The full ID of its snapshot., type: str, required: true}
          size: {description: Bytes in the snapshot., type: int, default: 0}
"""
