# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the lines of action plugins where they do not disturb Ansible's stdout callback."""

import functools
import typing as t

from ansible import constants as C
from ansible.plugins.loader import callback_loader

from .digest import SUMMARY_IS_ACTIVE
from .plan_display import printable

#: The modules of Ansible's callbacks for people. That of AWX and most others of this kind are derived from them.
_FOR_PEOPLE = ("ansible.plugins.callback.default", "ansible.plugins.callback.minimal")


def print_line(display: t.Any, line: str, color: str | None = None) -> None:
    """Print one line on Ansible's Display. It goes to stderr if a program may read stdout, as with ansible.posix.json."""
    shares_stdout = SUMMARY_IS_ACTIVE.is_set() or _writes_for_people(C.DEFAULT_STDOUT_CALLBACK)
    display.display(str(printable(line)), color=color, stderr=not shares_stdout)


@functools.cache
def _writes_for_people(callback: str) -> bool:
    plugin = callback_loader.get(callback, class_only=True)
    return any(base.__module__ in _FOR_PEOPLE for base in getattr(plugin, "__mro__", ()))
