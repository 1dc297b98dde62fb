# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: heartbeat_wanted
author:
  - the quorate.swarm contributors (@quorate)
version_added: 1.1.0
short_description: "Internal: whether to send a heartbeat"
description:
  - Internal. The roles of this collection use it to skip the tasks of the heartbeat once for all hosts.
  - It is true if a host of the play has C(swarm_heartbeat_url), C(swarm_heartbeat_failure_url) or C(swarm_notify_urls), except in
    check mode and in a role that another role of this collection includes. It does not read the URL.
"""

EXAMPLES = r"""
- name: Send the heartbeat
  quorate.swarm.swarm_heartbeat:
    operation: backup
  when: lookup('quorate.swarm.heartbeat_wanted')
  run_once: true
"""

RETURN = r"""
_raw:
  description: One value, which is the same for all hosts of the play.
  type: list
  elements: bool
"""

import typing as t

from ansible.plugins.lookup import LookupBase

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.heartbeat_urls import is_wanted
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings


class LookupModule(LookupBase):
    """Tells whether a heartbeat URL is set, without rendering it.

    A condition on the variable itself would render it, and an error would then show the URL.
    """

    def run(self, terms: list[str], variables: t.Any = None, **options: t.Any) -> list[bool]:
        return [is_wanted(Settings.of(self, variables))]
