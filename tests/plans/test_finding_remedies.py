# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings share the functions that write their commands, so each finding code needs a case of its own."""

from __future__ import annotations

import ast
import importlib
import re
from pathlib import Path

from interpreter import COLLECTION
from remedies.findings import FOLLOWED

for path in sorted(Path(__file__).parent.glob("remedies/of_health_*.py")):
    importlib.import_module(f"remedies.{path.stem}")

#: The findings whose remedy has neither a command nor a variable.
SENTENCES = """
    address_dynamic backup_from_future certificate_expires certificate_not_yet_valid clock_skew data_repository_damaged
    data_unchecked even_managers gossip_port_blocked host_unchecked hostname_twice ipvs_missing manager_not_asked
    manager_not_in_play
    mount_covered node_cloned overlay_covers_hosts overlay_mtu_too_large overlay_tcp_blocked published_port_closed
    root_rotation service_without_node services_unchecked start_first_with_data task_out_of_memory two_swarms
    unlock_key_unchecked views_differ volume_options_ignored worker_not_asked zone_holds_majority zones_uneven
""".split()
#: The findings whose state no test can bring about, each with one whose test follows the same command.
SAME_COMMAND = {"host_port_missing": "service_below_replicas", "inodes_exhausted": "disk_space"}


def finding_codes() -> set[str]:
    """Return the codes in the role's tables, and those that the checks spell out."""
    tables = (COLLECTION / "roles/health/README.md").read_text().partition("## Findings")[2].partition("\n## ")[0]
    codes = set(re.findall(r"`(\w+)`", " ".join(re.findall(r"(?m)^\| (`.*?) \|", tables))))
    for file in COLLECTION.glob("plugins/plugin_utils/*/health/**/*.py"):
        for node in ast.walk(ast.parse(file.read_text())):
            if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "Finding":
                codes.update(argument.value for argument in node.args[:1] if isinstance(argument, ast.Constant))
    return codes


def test_every_finding_has_a_case_or_only_a_sentence():
    assert finding_codes() == {*FOLLOWED, *SENTENCES, *SAME_COMMAND}
    assert FOLLOWED.isdisjoint(SENTENCES) and set(SAME_COMMAND.values()) <= FOLLOWED
