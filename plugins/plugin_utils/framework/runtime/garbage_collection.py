# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pause Python's garbage collector to save time in the worker process that Ansible forks for a task."""

import contextlib
import gc
import typing as t


@contextlib.contextmanager
def pause_garbage_collection() -> t.Iterator[None]:
    """Pause Python's garbage collector while Ansible runs a module.

    To pack a module, Ansible builds the syntax trees of all its files, which the collector would scan many times.
    """
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
