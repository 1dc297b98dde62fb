# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the ad hoc commands that remedies print."""

from __future__ import annotations

import contextvars
import shlex
import typing as t

#: Returns the inventory and connection options of the run. It is set while a planner decides.
RUN_OPTIONS: contextvars.ContextVar[t.Callable[[], list[str]]] = contextvars.ContextVar("run_options", default=list)


def ad_hoc_command(hosts: str, arguments: str, *, module: str = "", become: bool = True) -> str:
    """The shell command that runs a module, by default ansible.builtin.command, on the hosts of a pattern."""
    words = ["ansible", *RUN_OPTIONS.get()(), hosts]
    if become:
        words.append("--become")
    if module:
        words += ["-m", module]
    return shlex.join([*words, "-a", arguments])


def module_command(hosts: str, module: str, arguments: str) -> str:
    """Like ad_hoc_command(), for a module of this collection."""
    return ad_hoc_command(hosts, arguments, module=f"quorate.swarm.{module}")
