# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import Digest, digest_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data.point_copies import report_copies
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import CopyOutcome, RepositorySummary


def test_the_short_report_says_that_a_secondary_repository_has_removed_the_same_points():
    summary = Plan(lines=["Removed older recovery points: OLD"])
    copy = CopyOutcome(RepositorySummary("offsite"), copied=["NEW"], removed=["OLD"])
    report_copies("blue", SimpleNamespace(value=SimpleNamespace(copies=[copy]), cause=""), summary, check=False)
    shown = digest_of(summary, Digest(), "", is_verbose=False).parts
    assert [part.text.strip() for part in shown[1:]] == [
        "copy offsite: Copied and checked NEW, and removed 1 older point"
    ]
