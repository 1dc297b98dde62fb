# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parsing of lists and paths."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings


def resolve(roles, variables, name):
    """Return the value and the warnings. The running role comes first, then those that include it."""
    running, *parents = (role if "." in role else f"quorate.swarm.{role}" for role in roles.split())
    plugin = SimpleNamespace(_templar=SimpleNamespace(template=lambda value: value), _loader=None)
    settings = Settings.of(plugin, {"ansible_role_name": running, "ansible_parent_role_names": parents, **variables})
    warnings = []
    settings.warn = warnings.append
    return settings.get(name), warnings


@pytest.mark.parametrize(
    ("name", "typed", "expected"),
    [
        ("restore_lost_managers", "m1, m3", ["m1", "m3"]),
        ("restore_lost_managers", "m1 m3", ["m1", "m3"]),
        ("swarm_archive", "Latest ", "latest"),
        ("rebalance_labels", "a, b", ["a", "b"]),
        ("swarm_copies", "/my copies, /c3", ["/my copies", "/c3"]),
        ("schedule_arguments", ["-e", " a=b, c", ""], ["-e", " a=b, c", ""]),
        ("swarm_escrow_file", "~/keys", "/home/ops/keys"),
        ("swarm_metrics_directory", "./metrics/", "/usr/metrics"),
    ],
)
def test_lists_and_paths_are_parsed(name, typed, expected, monkeypatch):
    monkeypatch.setenv("HOME", "/home/ops")
    monkeypatch.chdir("/usr")
    assert resolve("swarm", {name: typed}, name) == (expected, [])


def test_a_path_on_another_host_is_left_to_that_host():
    assert resolve("report", {"report_host": "web", "report_directory": "~/www"}, "report_directory")[0] == "~/www"
