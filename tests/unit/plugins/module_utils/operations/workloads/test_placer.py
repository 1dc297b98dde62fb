# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The labels by which a later run undoes a temporary placement."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.operations.workloads import placer

FINAL = {
    "Name": "db",
    "Labels": {"a": "b"},
    "Mode": {"Replicated": {"Replicas": 2}},
    "TaskTemplate": {"Placement": {"Constraints": ["node.role==worker"]}},
}
#: As version 1 stores it. Later releases have to keep reading this.
RECORD = '{"nodes": {"1": "n2", "2": "n1"}, "placement": {"Constraints": ["node.role==worker"]}, "replicas": 2, "version": 1}'
HALF_PLACED = {
    "Name": "db",
    "Labels": {"a": "b", "quorate.swarm.placing": RECORD},
    "Mode": {"Replicated": {"Replicas": 1}},
    "TaskTemplate": {"Placement": {"Constraints": ["node.role==worker", "node.id!=n1"], "MaxReplicas": 1}},
}


def test_version_1_of_the_service_label():
    assert placer.confined(FINAL, {1: "n2", 2: "n1"}, {1: "n2"}, ["n1", "n2"]) == HALF_PLACED
    assert placer.without_placing(HALF_PLACED) == FINAL
    assert placer.recorded_slots(HALF_PLACED) == {1: "n2", 2: "n1"}


@pytest.mark.parametrize("text", ["", "[]", '{"version": 1}', RECORD.replace('"version": 1', '"version": 2')])
def test_an_unknown_label_is_refused(text):
    with pytest.raises(Refused, match="--label-rm quorate.swarm.placing db"):
        placer.without_placing({**FINAL, "Labels": {"quorate.swarm.placing": text}})


@pytest.mark.parametrize(
    ("is_ours", "before", "after"), [(True, "pause", "active"), (True, "drain", "drain"), (False, "pause", "pause")]
)
def test_only_our_own_pause_is_undone(is_ours, before, after):
    labels = {"quorate.swarm.placing-paused": "1"} if is_ours else {}
    assert placer.resumed({"Availability": before, "Labels": labels}) == {"Availability": after, "Labels": {}}
