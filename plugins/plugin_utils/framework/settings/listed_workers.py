# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep what only managers may have from the hosts that the inventory lists as workers."""

import typing as t

from ansible.errors import AnsibleError

from .resolver import Settings

REMEDY = "If it is a manager, put it into the managers' group"


def is_listed_worker(groups: t.Mapping[str, t.Sequence[str]], managers: str, workers: str, host: str) -> bool:
    """Whether a host is in the workers' group. One that is in both groups is a manager."""
    return host in groups.get(workers, ()) and host not in groups.get(managers, ())


def is_distrusted(settings: Settings, host: str) -> bool:
    """Whether a host must get no unlock key, archive or manager token, whatever it says of its own role.

    That is a host of the workers' group, unless the user has named it as the new manager of a restore.
    """
    try:
        names = [str(settings.get(f"swarm_{role}_group")) for role in ("managers", "workers")]
    except AnsibleError:  # the plan reports it
        return False
    is_worker = is_listed_worker(settings.variables.get("groups", {}), names[0], names[1], host)
    return is_worker and not ("restore" in settings.roles and settings.get("restore_host") == host)
