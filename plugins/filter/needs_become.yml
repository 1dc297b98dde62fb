---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

DOCUMENTATION:
  name: needs_become
  short_description: Deprecated. Use the variable ansible_become
  version_added: 0.1.0
  author:
    - the quorate.swarm contributors (@quorate)
  description:
    - Deprecated, but it will keep working. Use the variable C(ansible_become) instead.
    - Decides whether a delegated task needs privilege escalation.
    - False for the controller (C(localhost)), where the job may not be able to become root. True for other hosts,
      unless their C(ansible_become) is false.
    - Without this, a delegated task uses the setting of its original host.
  options:
    _input:
      description: The variables of the host.
      type: dict
      required: true

EXAMPLES: |
  - name: Make a directory where the archives are kept
    ansible.builtin.file:
      path: /srv/swarm-backups
      state: directory
      mode: "0700"
    delegate_to: "{{ archive_host }}"
    vars:
      ansible_become: "{{ hostvars[archive_host] | quorate.swarm.needs_become }}"

RETURN:
  _value:
    description: Whether privilege escalation is needed.
    type: bool
