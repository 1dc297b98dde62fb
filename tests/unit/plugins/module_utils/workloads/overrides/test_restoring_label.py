# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.placement import constraints_of
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides import restoring_label as label
from ansible_collections.quorate.swarm.tests.unit import workloads
from ansible_collections.quorate.swarm.tests.unit.workloads import database

STORED = (Path(workloads.__file__).with_name("fixtures") / "restoring-label-1.json").read_text().strip()


def test_a_label_of_format_1_is_written_read_and_undone():
    free = database("node.role==worker")["Spec"]
    stopped = database("node.role==worker", "node.id!=id-w1", labels={"quorate.swarm.restoring": STORED})["Spec"]
    assert label.with_restoring(free, "20261226T020844Z", ["id-w1"]) == stopped
    assert (label.restored_point(stopped), label.excluded_nodes(stopped)) == ("20261226T020844Z", ["id-w1"])
    assert label.without_restoring(stopped) == free
    assert (label.restored_point(free), label.excluded_nodes(free)) == ("", [])


def test_the_users_own_constraints_survive_repeated_runs():
    spec = database("node.id!=id-w1", "node.role==worker", labels={"team": "a"})["Spec"]
    before = copy.deepcopy(spec)
    twice = label.with_restoring(label.with_restoring(spec, "first", ["id-w1", "id-w2"]), "second", ["id-w1"])
    assert constraints_of(twice) == ["node.id!=id-w1", "node.role==worker", "node.id!=id-w1"]
    assert label.without_restoring(twice) == before == spec


@pytest.mark.parametrize("text", ["", "true", "[]", '{"version":1}', '{"version":2,"point":"x","nodes":[]}'])
def test_an_unknown_label_is_refused(text):
    with pytest.raises(Refused, match=r"--label-rm quorate\.swarm\.restoring db"):
        label.without_restoring(database(labels={label.RESTORING: text})["Spec"])
