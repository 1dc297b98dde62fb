# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a simulated module an answer for a state that the simulation lacks."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from unittest import mock

from simulated.call import Call
from simulated_modules import MODULES
from simulated_swarm import Json


@contextlib.contextmanager
def changed_answers(module: str, change: Callable[[Call, Json], None]) -> Iterator[None]:
    """Let a function edit each answer of a module."""
    original = MODULES[module]

    def answer(call: Call) -> Json:
        result = original(call)
        change(call, result)
        return result

    with mock.patch.dict(MODULES, {module: answer}):
        yield
