#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Documentation only: the action plugin of the same name does the work, on the controller.

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_recovery_point
short_description: "Internal: manage recovery points"
version_added: 1.0.0
description:
  - Internal. This module is a step of the roles of this collection, and is not meant for your own playbooks.
  - A recovery point is a manifest that ties the snapshots of volumes, dumps and images to a raft archive.
  - The repository is C(swarm_data_repository), and the point to read is C(swarm_recovery_point), by default V(latest).
  - With C(swarm_data_use_copy), all steps but V(prepare), V(store) and V(copy) use that repository instead.
requirements:
  - restic 0.14 or newer, on the controller
extends_documentation_fragment:
  - quorate.swarm.attributes
attributes:
  platform:
    details:
      - It runs on the controller.
  idempotent:
    support: partial
    details:
      - V(store) always adds a point, and V(record) always writes.
options:
  step:
    description:
      - V(review) returns what must be done before the next backup, and moves repositories from their former passwords.
      - V(prepare) opens the repository, removes the locks of dead processes, and creates the repository if that is allowed.
        It returns the ledgers of O(cluster_ids).
      - V(store) writes O(manifest) and O(archive), and applies retention.
      - V(copy) brings each entry of C(swarm_data_copies) up to date with the swarm of O(manifest). If one fails, the task
        returns its problems and succeeds.
      - V(read) returns a point and the list of all points of its swarm. Unless it is named by its ID, the point also has the
        newest good copies of all data.
      - V(read_each) returns a point of each swarm, with its raft archive.
      - V(read_part) reads the next of O(parts) of the whole repository.
      - V(record) adds O(records) to the verification records. If that fails, the task returns RV(problems) and succeeds.
      - V(status) returns the newest points and the last verifications of O(cluster_ids).
      - V(remove) removes the points O(ids) with their data.
    type: str
    required: true
    choices: [review, prepare, store, copy, read, read_each, read_part, record, status, remove]
  ids:
    description: The points to remove. An ID may also be that of data whose point is missing.
    type: list
    elements: str
    default: []
    version_added: 1.1.0
  resumed:
    description: For V(read), the ID of the point from which an unfinished restore has taken each copy, by its lineage.
    type: dict
    default: {}
  point:
    description: The point to read instead of C(swarm_recovery_point), in the same forms.
    type: str
    default: ""
    version_added: 2.0.0
  with_retired:
    description: With V(read), also take the newest copies of data that the swarm no longer has or needs.
    type: bool
    default: false
    version_added: 1.1.0
  requested:
    description:
      - For V(read), the services, stacks, volumes and paths that will be restored. If all their data is empty in the
        newest point, the last copies with content are taken.
    type: list
    elements: str
    default: []
    version_added: 1.3.0
  records:
    description: Results of verifications, each in the format of a verification record.
    type: list
    elements: dict
    default: []
  manifest:
    description: The manifest to store.
    type: dict
  sheet:
    description: The facts of the swarm for the recovery sheet, which V(store) and V(copy) then write.
    type: dict
    version_added: 1.1.0
  readiness:
    description: For the sheet of V(copy), the RV(readiness) that V(store) has returned.
    type: dict
    version_added: 1.3.0
  parts:
    description: Number of runs of V(read_part) that together read the repository once.
    type: int
    default: 1
    version_added: 1.1.0
  archive:
    description: Path of the raft archive to store, as M(quorate.swarm.swarm_archive_fetch) returns it.
    type: str
    default: ""
  cluster_ids:
    description: The swarms whose points may be read. By default any. C(swarm_archive_cluster_id) takes precedence.
    type: list
    elements: str
    default: []
  swarms:
    description:
      - For V(prepare) and V(copy), the C(cluster) that M(quorate.swarm.swarm_info) returns for each swarm of the run.
      - No repository is created where their labels record one, unless C(swarm_data_allow_new_repository) is set.
    type: list
    elements: dict
    default: []
    version_added: 1.3.0
  hosts:
    description: For V(prepare), the inventory names of the hosts that will upload data. Each gets a store.
    type: list
    elements: str
    default: []
    version_added: 2.0.0
  with_archive:
    description: Also read the raft archive, into a directory on the controller that is removed when the run ends.
    type: bool
    default: false
seealso:
  - module: quorate.swarm.swarm_data_backup
  - module: quorate.swarm.swarm_data_restore
"""

EXAMPLES = r"""
- name: List the recovery points
  quorate.swarm.swarm_recovery_point:
    step: read
  register: found
"""

RETURN = r"""
point: {description: The manifest., returned: with V(store) and V(read), type: dict}
points:
  description: The C(id), C(cluster_id), C(is_complete) and C(snapshot) of each point of the swarm, newest first.
  returned: with V(read) and V(remove)
  type: list
  elements: dict
archive: {description: Path of the raft archive. Empty without O(with_archive)., returned: with V(read), type: str}
earlier_swarms:
  description: With O(with_archive), the C(newest) point and the C(nodes) of each swarm whose points are all older than this swarm's.
  returned: with V(read)
  type: list
  elements: dict
  version_added: 1.4.0
chosen:
  description: For each swarm, its C(point), C(points) and C(archive).
  returned: with V(read_each)
  type: list
  elements: dict
problems:
  description: Why the point of a swarm could not be read, or its record could not be written.
  returned: with V(read_each) and V(record)
  type: list
  elements: str
swarms:
  description:
    - By cluster ID, C(points) with the newest manifest and what V(latest) would restore, and C(verified) with the entries of the
      verification record. C(problem) and C(record_problem) say why either could not be read.
  returned: with V(status)
  type: dict
copies:
  description: For each repository, its C(place), C(is_created), the IDs C(copied) and C(removed), C(lines), C(sheet_line) and C(problems).
  returned: with V(copy)
  type: list
  elements: dict
  version_added: 1.1.0
new_labels:
  description: The labels that the swarm lacks for the repositories that were opened.
  returned: with V(copy)
  type: list
  elements: str
  version_added: 1.3.0
readiness:
  description: Which services a restore would bring back. With V(record), a list with an entry for each of O(cluster_ids).
  returned: with V(store) and V(record)
  type: raw
  version_added: 1.3.0
place: {description: "The repository, for reports.", returned: with V(prepare), type: dict, version_added: 1.1.0}
sheet_line: {description: Where the recovery sheet is., returned: with V(store), type: str, version_added: 1.1.0}
repository: {description: The repository that was read., returned: with V(read_part), type: str, version_added: 1.1.0}
part: {description: "The part that was read, from 1.", returned: with V(read_part), type: int, version_added: 1.1.0}
parts: {description: The number of parts., returned: with V(read_part), type: int, version_added: 1.1.0}
problem: {description: Why the part has not passed., returned: with V(read_part), type: str, version_added: 1.1.0}
is_damaged: {description: Whether that problem is proven damage., returned: with V(read_part), type: bool, version_added: 1.3.0}
warning: {description: Why the part was not recorded., returned: with V(read_part), type: str, version_added: 1.1.0}
ledgers: {description: "By cluster ID, the data that the points of a swarm have together.", returned: with V(prepare), type: dict}
reviews: {description: "By cluster ID, what new copies are compared with.", returned: with V(prepare), type: dict, version_added: 1.2.0}
damage: {description: "Known damage of the repository, and its repair.", returned: with V(store), type: str, version_added: 1.2.0}
notes: {description: Warnings on points that could not be read., returned: with V(prepare), type: list, elements: str}
removed: {description: IDs of the points that were removed., returned: with V(store) and V(remove), type: list, elements: str}
last_copies: {description: The removed data of which no other point has a copy., returned: with V(remove), type: list, elements: str}
undo:
  description: The IDs of the data that restores in place have stored, before the removal.
  returned: with V(remove)
  type: list
  elements: str
  version_added: 1.2.0
retention_lines: {description: What else retention has removed or kept., returned: with V(store), type: list, elements: str}
retention_problem: {description: Why retention failed. Empty if it did not., returned: with V(store), type: str}
is_retention_postponed: {description: Whether it failed only because the repository was locked or not checked., returned: with V(store), type: bool}
severities:
  description: V(warning) or V(error) for each such line of this result, by its path of keys and indexes.
  returned: when there are such lines
  type: dict
"""
