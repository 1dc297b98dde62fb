# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Confines the interpreter's replacements to these tests, because unit tests may share the process."""

from __future__ import annotations

import sys

import pytest
from interpreter import simulated_controller

from ansible_collections.quorate.swarm.plugins.module_utils.message import Kind, Message, kind_of, walk

#: The values that mislead the operator unless a task renders them.
INCOMPLETE = {Kind.PLAYBOOK, Kind.AD_HOC, Kind.OPTION, Kind.SWITCH}


@pytest.fixture(autouse=True)
def _simulated_controller():
    with simulated_controller():
        yield


@pytest.fixture(autouse=True)
def _no_f_string_loses_a_command_or_an_option(monkeypatch):
    def checked_format(message, spec):
        is_product = "/quorate/swarm/plugins/" in sys._getframe(1).f_code.co_filename
        assert not is_product or INCOMPLETE.isdisjoint(map(kind_of, walk(message))), f"Use say.text() for {message!r}"
        return format(str(message), spec)

    monkeypatch.setattr(Message, "__format__", checked_format)
