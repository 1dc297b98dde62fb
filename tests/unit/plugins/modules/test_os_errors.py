# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An error of the operating system that no operation expects is reported without a traceback."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.module import run


def test_the_message_names_the_path_and_the_cause(run_module, tmp_path):
    result = run_module(lambda: run(lambda host: (tmp_path / "missing").read_text(), {}))
    assert result["failed"]
    assert f"No such file or directory: '{tmp_path}/missing'" in result["msg"]
