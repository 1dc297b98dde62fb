# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files in fixtures/released/1.0.0/labels/ are what the functions of that release made of the original spec."""

from __future__ import annotations

import copy
import json
import random
import re
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides import registry
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.draining_label import with_draining
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.hold_label import Hold, with_hold
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.parking_label import (
    Parking,
    without_parking,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import confined
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.registry import (
    OVERRIDES,
    original_spec,
    unreadable_labels,
    without_readable,
)
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import with_restoring
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.returning_label import with_returning
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.scaled_label import scaled_up
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.unstarted_label import with_unstarted
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.replaced_constraints import (
    constraints_on,
    with_node_replaced,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FIXTURES, api_service

NODES = A, B, C = ("kq3v0s8m1x7c2b9n4d6f5g0ha", "p1w8e7r2t6y3u5i4o0a9s8d7f", "z2x4c6v8b0n1m3l5k7j9h2g4f")
SINCE = "2026-12-25T07:00:00Z"


def released(name):
    recorded = json.loads((FIXTURES / f"released/1.0.0/labels/{name}.json").read_text())
    return recorded["original"], recorded["changed"]


@pytest.mark.parametrize("name", ["leaves", "scaled", "placing", "held-global", "stacked"])
def test_the_changes_of_release_1_0_0_are_undone(name):
    original, changed = released(name)
    assert original_spec(changed) == original


@pytest.mark.parametrize(
    ("name", "write"),
    [
        ("leaves", lambda spec: with_draining(spec, [B, A])),
        ("scaled", lambda spec: scaled_up(spec, 2)),
        ("placing", lambda spec: confined(spec, {1: A, 2: B}, {1: A}, NODES)),
        ("held-global", with_unstarted),
        ("held-replicated", with_unstarted),
    ],
)
def test_labels_are_written_as_in_release_1_0_0(name, write):
    original, changed = released(name)
    assert write(original) == changed


def test_an_unstarted_service_keeps_its_label_until_it_has_replicas():
    original, changed = released("held-replicated")
    assert original_spec(changed) == changed
    assert original_spec({**changed, "Mode": original["Mode"]}) == original


def test_a_change_can_be_kept_while_those_around_it_are_undone():
    original, changed = released("stacked")
    labels = {**original["Labels"], "quorate.swarm.scaled": "2/3"}
    expected = {**original, "Labels": labels, "Mode": {"Replicated": {"Replicas": 3}}}
    assert original_spec(changed, keep=["quorate.swarm.scaled"]) == expected


def some(draw, items):
    return draw.sample(list(items), draw.randint(0, len(items)))


def users_spec(draw):
    """The user's constraints often equal temporary ones."""
    placement = {
        "Constraints": some(draw, ["node.role==worker", f"node.id=={A}", *(f"node.id!={node}" for node in NODES)]),
        "MaxReplicas": draw.randint(0, 2),
        "Platforms": some(draw, [{"OS": "linux"}]),
    }
    spec = {
        "Name": "db",
        "Labels": dict(some(draw, [("team", "shop"), ("quorate.swarm.backup", "true")])),
        "Mode": draw.choice([{"Global": {}}, *({"Replicated": {"Replicas": count}} for count in (1, 2, 3))]),
        "TaskTemplate": {"Placement": {name: value for name, value in placement.items() if value}},
    }
    update = draw.choice([None, {"Parallelism": 1}, {"Parallelism": 2, "Order": "start-first"}])
    return {**spec, "UpdateConfig": update} if update else spec


def park(draw, spec):
    """As park.py does it in the raft store."""
    free = without_parking(spec)
    placement = free["TaskTemplate"]["Placement"]
    parking = Parking((), True, tuple(placement.get("Platforms", ())))
    template = {"Placement": {**placement, "Platforms": [{"OS": "parked"}]}}
    return {**free, "Labels": {**free["Labels"], "quorate.swarm.parked": parking.label()}, "TaskTemplate": template}


def hold(draw, spec):
    constraints = tuple(some(draw, [f"node.id=={A}", f"node.id!={B}", f"node.id!={C}"]))
    limit, reviving = draw.randint(0, 2), draw.random() < 0.3
    return with_hold(spec, Hold(A, SINCE, constraints=constraints, max_replicas=limit, reviving=reviving))


def place(draw, spec):
    replicas = original_spec(spec, keep=registry.TASK_COUNT_OVERRIDES)["Mode"]["Replicated"]["Replicas"]
    slots = {slot: draw.choice(NODES) for slot in range(1, replicas + 1)}
    return confined(spec, slots, dict(some(draw, slots.items())), NODES)


def drain(draw, spec):
    return with_draining(spec, draw.sample(NODES, draw.randint(1, 3)))


def restore(draw, spec):
    return with_restoring(spec, "P", some(draw, NODES) if "Global" in spec["Mode"] else ())


def go_back(draw, spec):
    return with_returning(spec, ["service/db"], "50")


def scale(draw, spec):
    return scaled_up(spec, draw.randint(1, 2))


def replay(draw, spec):
    return with_unstarted(spec)


def test_any_stack_of_changes_gives_back_the_users_spec():
    seen = set()
    for seed in range(400):
        draw = random.Random(seed)
        spec = users_spec(draw)
        expected = copy.deepcopy(spec)
        changes = [park, hold, drain, restore, go_back, *([replay] if "Global" in spec["Mode"] else [place, scale])]
        changed = spec
        for change in draw.choices(changes, k=draw.randint(1, 8)):
            if change in (drain, scale) and "quorate.swarm.placing" in changed["Labels"]:
                with pytest.raises(Refused):
                    change(draw, changed)
            else:
                changed = change(draw, changed)
        seen.update(changed["Labels"])
        assert original_spec(changed) == without_readable(changed) == expected == spec, seed
    assert seen >= set(OVERRIDES)


WRITERS = {
    "hold": hold,
    "placing": place,
    "leaves": drain,
    "restoring": restore,
    "scaled": scale,
    "held": replay,
    "returning": go_back,
}
WRONG_TYPES = '{"version":1,"node":1,"since":1,"point":1,"nodes":1,"replicas":"","placement":1,"slots":1}'
OTHER_VERSION = json.dumps(
    {"version": 2, "node": A, "since": SINCE, "point": "P", "nodes": [], "slots": [], "blocked": True, "platforms": []}
)


@pytest.mark.parametrize("label", OVERRIDES)
def test_an_unreadable_label_is_neither_undone_nor_overwritten(label):
    write = WRITERS.get(label.rpartition(".")[2], park)
    for value in ("[1]", "6/", '"x"', '{"version":1}', WRONG_TYPES, OTHER_VERSION):
        spec = api_service("db", "node.id==a", labels={label: value})["Spec"]
        assert (unreadable_labels(spec), without_readable(spec)) == ([label], spec)
        with pytest.raises(Refused) as undoing:
            original_spec(spec)
        with pytest.raises(Refused):
            write(random.Random(0), spec)
        assert undoing.value.details == {"label": label}


def test_a_drains_constraint_can_be_undone_after_its_node_was_replaced():
    original, changed = released("leaves")
    assert not constraints_on([A], [{"ID": "id-web", "Spec": changed}], [])
    assert original_spec(with_node_replaced(changed, [A], C)) == original


#: Every other name with our prefix that the code has as a string of its own, and what it is.
OTHER_NAMES = {
    "backup": "set by the user; also a playbook",
    "disposable": "set by the user",
    "job": "set by the user",
    "backup_data": "playbook",
    "internal.preflight": "playbook",
    "remove_points": "playbook",
    "verify_backup": "playbook",
    "summary": "callback",
    "data.": "node label",
    "expelled": "node label",
    "first-run.1.": "node label",
    "home.": "node label",
    "move": "swarm label",
    "maintained": "node label",
    "maintenance": "node label",
    "placing-paused": "node label",
    "repository.": "swarm label",
    "start.": "node label",
    "temporary-manager": "node label",
    "usual_autolock": "swarm label",
    "usual_settings": "swarm label",
    "volume": "volume label",
}


def test_no_service_label_of_ours_is_defined_outside_the_registry():
    package = Path(registry.__file__).parent
    plugins = package.parents[2]
    defined, elsewhere = set(), set()
    for path in plugins.rglob("*.py"):
        names = re.findall(r'"quorate\.swarm\.([a-z][\w.-]*)["{]', path.read_text(encoding="utf-8"))
        is_plugin_name = [name for name in names if list(plugins.glob(f"*/{name}.py"))]
        unknown = {f"quorate.swarm.{name}" for name in names if name not in [*OTHER_NAMES, *is_plugin_name]}
        (defined if path.parent == package else elsewhere).update(unknown)
    assert (defined, elsewhere) == (set(OVERRIDES), set())
