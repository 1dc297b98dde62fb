# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Protect a damaged state from the engine for the time of a repair."""

from __future__ import annotations

import contextlib
import typing as t

from ...file_names import NETWORK_DATABASE
from ...host.disk import sync_directory
from ...module import Host
from ...state import suspension
from ...state.directory import utc_stamp
from .diagnosis import Diagnosis


def settle_interrupted_swap(host: Host) -> None:
    """Clean up after an interrupted swap of state directories: put the original back, or complete its quarantine."""
    path = host.state.path
    original = suspension.current_state(path)
    if original != path:
        if host.state.exists:  # not named like a quarantine, which could be taken for the original
            path.rename(path.with_name(f"{path.name}.displaced-{utc_stamp()}"))
        original.rename(path)  # replaces the empty directory that an engine may have made
        sync_directory(path.parent)
    for quarantine in suspension.suspended_quarantines(path):
        suspension.resume(quarantine)


@contextlib.contextmanager
def protect_state(host: Host, diagnosis: Diagnosis) -> t.Iterator[None]:
    """Hide the state from the engine while a repaired copy is tested. If the trial fails, the state is as it was; otherwise it stays suspended."""
    is_needed = not diagnosis.is_loaded or bool(diagnosis.start_hazard)
    with host.steps.step("protect the original"):
        is_new = is_needed and suspension.suspend(host.state.path)
    try:
        yield
    except Exception:
        if is_new:
            suspension.resume(host.state.path)
        raise


def set_network_database_aside(host: Host, diagnosis: Diagnosis) -> None:
    """Set a corrupt network database aside.

    Call this last within protect_state(), because that file may be all that has kept the engine from starting on a
    damaged state.
    """
    if any(damage.kind == "network_database" for damage in diagnosis.damage):
        path = host.state.path.parent / NETWORK_DATABASE
        path.rename(path.with_name(f"{path.name}.corrupt-{utc_stamp()}"))
