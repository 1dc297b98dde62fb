# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.tests.unit.plugins.plugin_utils.operations.health.test_health import (
    everywhere,
    judge,
)


@pytest.mark.parametrize(
    ("state", "hosts", "worst"),
    [
        ("down", ["w77"], "warning"),
        ("ready", ["w77"], "error"),
        ("down", ["w77", "w78"], "error"),
        ("down", ["m77"], "error"),
    ],
)
def test_an_unreachable_worker_of_another_name_is_taken_for_the_node_that_is_down(state, hosts, worst):
    infos = everywhere(lambda nodes: nodes["w1"].update(state=state))
    verdict = judge({**infos, **{host: {"unreachable": True} for host in hosts}})
    assert [other["host"] for other in verdict["others"]] == hosts
    assert (verdict["worst"], bool(verdict["failures"])) == (worst, worst == "error")
