# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The planner of the deprecated role membership, with the strict parsing of a real run."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat import membership
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.partial_results import PartialHostInfo
from ansible_collections.quorate.swarm.tests.unit.hosts import UNREACHABLE, info, play, strict


def complete(result):
    return encode(PartialHostInfo(result).facts)


def strict_play(found, **options):
    lenient = play(
        {"m1": complete(info("m1"))}, task_results={"found": {"m1": found}}, host="m4", cluster_id="blue", **options
    )
    options = {name: value for name, value in lenient.options.items() if value is not None}
    return strict(dataclasses.replace(lenient, options=options))


def test_a_new_host_joins_through_the_host_of_the_play():
    plan = membership.delegated_join(strict_play(complete(info("m4", "inactive")), role="worker"))
    assert plan.result_fields() == {
        "role": "worker",
        "joining": {"m4": {"rejoin": False, "replaces": [], "address": ""}},
        "through": {"host": "m1", "cluster_id": "blue", "address": "10.0.0.11:2377"},
        "holds": [],
    }


def test_hand_written_facts_stand_in_for_an_unreachable_host():
    with pytest.raises(Refused, match="correct membership_host"):
        membership.delegated_join(strict_play(UNREACHABLE))
    assert list(membership.delegated_join(strict_play(UNREACHABLE, info={"state": "inactive"})).joining) == ["m4"]


def test_a_manager_must_be_demoted_before_it_leaves():
    with pytest.raises(Refused, match="it is still a manager"):
        membership.delegated_leave(strict_play(complete(info("m4"))))
    assert membership.delegated_leave(strict_play(complete(info("m4", "worker")))).holds == []
