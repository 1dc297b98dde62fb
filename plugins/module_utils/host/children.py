# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep a child process from outliving a module that is killed."""

from __future__ import annotations

import ctypes
import functools
import signal
import typing as t

_PR_SET_PDEATHSIG = 1


def ending_with_parent(death_signal: signal.Signals) -> t.Callable[[], object] | None:
    """Return a `preexec_fn` with which the child gets a signal when the thread that started it ends. None on macOS."""
    prctl = getattr(ctypes.CDLL(None), "prctl", None)
    return functools.partial(prctl, _PR_SET_PDEATHSIG, ctypes.c_ulong(death_signal)) if prctl else None
