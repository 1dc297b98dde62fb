# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the parts of a destination that YAML has probably read otherwise than the user meant.

They are only warnings, and the values stay as they are: a repository may have been created with them.
"""

import datetime
import typing as t

from ....module_utils.archive.retention import KEEP
from ....module_utils.parsing.destinations import LOCATIONS, NODE_KEYS

#: The variables that hold a destination, or a list of them.
DESTINATION_VARIABLES = ("swarm_archive_restic", "swarm_copies", "swarm_data_copies", "swarm_data_repository")
_DESTINATION_KEYS = (
    *LOCATIONS,
    *NODE_KEYS,
    *KEEP,
    *"become encrypt environment host initialize limit_download limit_upload name password password_file".split(),
    *"recipients stall_timeout timeout".split(),
)


def destination_warnings(name: str, value: t.Any) -> t.Iterator[str]:
    """Yield the warnings for one of DESTINATION_VARIABLES. They contain nothing of its value but our own keys."""
    if isinstance(value, list):
        for number, entry in enumerate(value, start=1):
            yield from destination_warnings(f"entry {number} of {name}", entry)
    if not isinstance(value, t.Mapping):
        return
    passwords = [value.get("password")]
    for section in ("environment", "node_environment"):
        environment = value.get(section)
        if not isinstance(environment, t.Mapping):
            continue
        passwords.append(environment.get("RESTIC_PASSWORD"))
        for key in _DESTINATION_KEYS:
            if key in environment:
                yield f"In {name}, {key} has no effect, because it is inside {section}. Indent it like {section}."
    # Not a test for str, which a vaulted value would fail.
    if any(isinstance(password, (int, float, datetime.date, list, dict)) for password in passwords):
        yield (
            f"The password of {name} is not a string, so it may differ from what you typed: without quotes, YAML reads "
            "010 as 8, and yes as True. The repository uses the converted value, which the module debug shows. "
            "Put that value in quotes, and keep it in your password manager."
        )
