# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shorten an error for quoting it elsewhere."""

from ....module_utils.parsing.destinations import without_credentials
from ..keys.escrow import without_keys
from .plan_display import printable


def excerpt(message: str, length: int = 500) -> str:
    """One line of at most this length, without unlock keys and the passwords in addresses."""
    line = " ".join(printable(without_keys(without_credentials(message))).split())
    return line if len(line) <= length else f"{line[: length - 3]}..."
