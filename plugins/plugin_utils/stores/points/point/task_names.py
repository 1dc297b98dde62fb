# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name tasks as the lineage records on the nodes do. Pure."""

import typing as t

from .manifest import Use


def task_names(uses: t.Iterable[Use]) -> list[str]:
    """Return the tasks of these uses, as SERVICE.SLOT."""
    return sorted({f"{use.service}.{slot}" for use in uses for slot in use.slots})
