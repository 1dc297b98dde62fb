# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that a restore of data advises. None of them is confirmed, so each prints a plan first. Pure."""

import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import LocalData


def restore_data_command(data: t.Iterable[LocalData], variables: t.Mapping[str, object]) -> str:
    """Return the command that prints the plan to replace these volumes and paths."""
    names = list(dict.fromkeys(part.selector for part in data))
    return say.playbook("restore_data", {"restore_data": names, **variables})
