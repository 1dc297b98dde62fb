# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each temporary change of a service has a finding, whose remedy finishes or undoes it."""

from __future__ import annotations

import json
import shlex
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.registry import OVERRIDES
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.health.checks.overrides import (
    check_temporary_changes,
)
from ansible_collections.quorate.swarm.tests.unit.fake_engine import FIXTURES, api_service
from ansible_collections.quorate.swarm.tests.unit.workloads import workloads


def findings(spec, **storage):
    seen = workloads([{"ID": "id", "Spec": spec}], [])
    context = SimpleNamespace(workloads=seen, nodes=[], swarm=SimpleNamespace(host="m1"), storage=storage)
    return list(check_temporary_changes(context))


def changed(name):
    """A spec with the label of this name, as release 1.0.0 wrote it."""
    if name in ("hold", "parked", "restoring", "returning"):
        value = (FIXTURES / f"{name}-label-1.json").read_text()
        return api_service("web", labels={f"quorate.swarm.{name}": value})["Spec"]
    file = "held-replicated" if name == "held" else name
    return json.loads((FIXTURES / f"released/1.0.0/labels/{file}.json").read_text())["changed"]


EXPECTED = {
    "hold": ("hold_left", "-m quorate.swarm.swarm_hold -a 'node=id-w1 state=absent'"),
    "parked": ("service_parked", "quorate.swarm.bring_nodes_back"),
    "restoring": (
        "data_restore_unfinished",
        "-e restore_data=service/web -e swarm_recovery_point=20261226T020844Z. "
        "Or cancel it: ansible-playbook quorate.swarm.restore_data -e restore_data_cancel=true",
    ),
    "returning": ("data_restore_unfinished", "quorate.swarm.bring_back -e bring_back=stack/shop -e bring_back_at=50"),
    "placing": ("temporary_change_left", "-e bring_nodes_back_send_back=web"),
    "leaves": ("temporary_change_left", "'node.id!=p1w8e7r2t6y3u5i4o0a9s8d7f' --label-rm quorate.swarm.leaves web"),
    "scaled": ("temporary_change_left", "docker service update --replicas 2 --label-rm quorate.swarm.scaled web"),
    "held": (
        "temporary_change_left",
        "quorate.swarm.replay -e swarm_archive=ARCHIVE -e replay_only=service/web -e replay_start=true",
    ),
}


@pytest.mark.parametrize("name", [label.rpartition(".")[2] for label in OVERRIDES])
def test_each_label_has_one_finding_with_a_command(name):
    (finding,) = findings(changed(name))
    finding_id, command = EXPECTED[name]
    assert finding.id == finding_id and finding.remedy.endswith(command)


def test_a_volume_that_awaits_its_data_is_named_with_its_host():
    (finding,) = findings(api_service("web")["Spec"], m1=HostStorage("m1"), w1=HostStorage("w1", guarded=["media"]))
    assert (finding.id, finding.object) == ("data_restore_unfinished", "w1")
    assert "-e restore_data=volume/media" in finding.remedy


def test_the_remedy_for_a_drain_keeps_an_identical_constraint_of_the_user():
    spec = api_service("web", "node.id!=a", "node.id!=a", "node.id!=b", labels={"quorate.swarm.leaves": "a b"})["Spec"]
    (finding,) = findings(spec)
    assert shlex.split(finding.remedy)[-6:-3] == ["update", "--constraint-rm", "node.id!=b"]


def test_changes_under_an_unfinished_restore_get_no_remedy_that_would_start_the_service():
    assert [finding.id for finding in findings(changed("stacked"))] == ["data_restore_unfinished", "hold_left"]
