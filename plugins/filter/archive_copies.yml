---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: archive_copies
  short_description: Deprecated. Use the module swarm_backup_info
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the module M(quorate.swarm.swarm_backup_info) instead.
    - Selects the archives from a list of paths.
    - Selects by file name, including archives encrypted with age. No file is read.
  positional: _input
  options:
    _input:
      description: Paths.
      type: list
      elements: str
      required: true

EXAMPLES: |
  - name: Find the newest archive
    ansible.builtin.debug:
      msg: "{{ found.files | map(attribute='path') | quorate.swarm.archive_copies | first }}"

RETURN:
  _value:
    description: The matching paths, newest first.
    type: list
    elements: str
