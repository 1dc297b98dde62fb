# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The exceptions of filters and lookups, under names that no supported ansible-core deprecates.

ansible-core 2.19 has made the two older names aliases of one class, and 2.23 warns of them. Before 2.19, Ansible
calls any other exception of a lookup "unhandled", even AnsibleError.
"""

from __future__ import annotations

from ansible import errors


def _current_or(older_name: str) -> type[errors.AnsibleError]:
    found: type[errors.AnsibleError] = getattr(errors, "AnsibleTemplatePluginError", None) or getattr(
        errors, older_name
    )
    return found


FilterFailed = _current_or("AnsibleFilterError")
LookupFailed = _current_or("AnsibleLookupError")
