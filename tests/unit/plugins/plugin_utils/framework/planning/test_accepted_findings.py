# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings that are accepted everywhere, or for one service or node."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.accepted_findings import AcceptedFindings

NODES = [("spare.example.com", "spare", "id1"), ("10.0.0.2", "w2", "id2"), (None, "w3", "id3")]


@pytest.mark.parametrize(
    ("entries", "subject", "is_accepted"),
    [
        (["down"], "db", True),
        (["down"], "", True),
        (["other"], "db", False),
        (["down:db"], "db", True),
        (["down: service/db"], "db.2", True),
        (["down:db"], "db 5432/tcp", True),
        (["down:db"], "db_replica", False),
        (["down:db"], "", False),
        (["down:"], "db", False),
        (["down:trial_*"], "trial_db", True),
        (["down:spare.example.com"], "spare (id1)", True),
        (["down:node/spare"], "spare.example.com", True),
        (["down:id3"], "w3 (id3)", True),
        (["down:10.0.0"], "10.0.0.2", False),
        (["down:w2"], "10.0.0.2, w3", False),
        (["down:w2", "down:w3"], "10.0.0.2, w3", True),
    ],
)
def test_an_entry_covers_only_what_it_names(entries, subject, is_accepted):
    assert AcceptedFindings(entries, NODES).covers("down", subject) is is_accepted
