#!/usr/bin/python
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

# Documentation only: the action plugin of the same name does the work, on the controller.

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_unlock_key_escrow
short_description: Deprecated. Use the module swarm_escrow
version_added: 0.1.0
description:
  - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_escrow) instead, which uses the same file.
  - Reads and writes a file on the controller that is encrypted with Ansible Vault. No entry is ever removed.
extends_documentation_fragment:
  - quorate.swarm.attributes
attributes:
  platform:
    details:
      - Runs on the controller. The task's host need not be reachable.
options:
  path:
    description:
      - The encrypted file on the controller. The first key creates it; its directory must exist.
      - Exactly one of O(path) and O(held) is needed.
    type: path
  vault_id:
    description:
      - ID of the vault secret that encrypts the file. Defaults to the file's current vault ID, then to the default of
        C(ansible-vault).
    type: str
    default: ""
  held:
    description:
      - Entries that another store holds. O(entries) are merged into them, and nothing is written.
    type: list
    elements: dict
  entries:
    description:
      - Keys to put into the escrow. Without them, it is only read.
      - An existing key keeps its creation time.
    type: list
    elements: dict
    default: []
    suboptions:
      cluster_id:
        description: ID of the swarm.
        type: str
        required: true
      key:
        description: The unlock key, as C(docker swarm unlock-key) prints it.
        type: str
        required: true
      fingerprint:
        description: Fingerprint of the key. If given, it must match the computed one.
        type: str
      created:
        description: Creation time, such as V(2026-01-31T02:03:04Z). By default now.
        type: str
      retired:
        description:
          - When the key was retired. Empty if it is needed again, for example after restoring an old archive.
          - Unchanged by default.
        type: str
  cluster_id:
    description: Return the entries of this swarm only.
    type: str
    default: ""
  fingerprint:
    description: Return the entries of the key with this fingerprint only.
    type: str
    default: ""
  return_keys:
    description:
      - Return the keys too. Requires C(no_log=true) on the task.
    type: bool
    default: false
  lock_timeout:
    description: Seconds to wait for another run that changes the file.
    type: int
    default: 30
seealso:
  - module: quorate.swarm.swarm_unlock_key
  - module: quorate.swarm.swarm_unlock
"""

EXAMPLES = r"""
- name: Put a key into the escrow
  quorate.swarm.swarm_unlock_key_escrow:
    path: /srv/escrow/unlock_keys.json
    entries:
      - cluster_id: "{{ info.cluster.id }}"
        key: "{{ key_from_the_wiki }}"
  no_log: true

- name: List the keys of a swarm
  quorate.swarm.swarm_unlock_key_escrow:
    path: /srv/escrow/unlock_keys.json
    cluster_id: "{{ info.cluster.id }}"
  register: escrow

- name: Find the key of an archive
  quorate.swarm.swarm_unlock_key_escrow:
    path: /srv/escrow/unlock_keys.json
    fingerprint: "{{ archives.archives[0].manifest.unlock_key_fingerprint }}"
    return_keys: true
  register: escrow
  no_log: true
"""

RETURN = r"""
entries:
  description: The requested entries, newest first, retired keys last.
  returned: success
  type: list
  elements: dict
  contains:
    cluster_id:
      description: ID of the swarm.
      type: str
    fingerprint:
      description: Fingerprint of the key, as in manifests and reports.
      type: str
      sample: uk1:5feceb66ffc86f38d952786c6d696c79
    created:
      description: When the key was created or first stored.
      type: str
      sample: "2026-01-31T02:03:04Z"
    retired:
      description: When the key was retired; null while a manager may need it.
      type: str
    key:
      description: The key. Only with O(return_keys=true).
      type: str
written:
  description: The O(entries) that were added or changed, as now stored.
  returned: success
  type: list
  elements: dict
error:
  description: Kind of the error, V(bad_escrow).
  returned: failure
  type: str
error_details:
  description: Facts about the error.
  returned: failure
  type: dict
"""
