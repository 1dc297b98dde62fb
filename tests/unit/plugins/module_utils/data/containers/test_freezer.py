# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The freezer is that of the container, in each layout of cgroups, and never one that other processes share."""

from __future__ import annotations

import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.containers import freezer as module
from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.freezer import Freezer
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed

ID = "7926113c12c42fa402344c82e9519327ef38270fd659a492949745d4210ac168"
SCOPE = f"system.slice/docker-{ID}.scope"


def freezer_of(root, membership, *controls):
    (root / "proc/7").mkdir(parents=True)
    (root / "proc/7/cgroup").write_text(membership)
    for control in controls:
        (root / control).parent.mkdir(parents=True, exist_ok=True)
        (root / control).touch()
    return Freezer.of(ID, 7, cgroups=root, proc=root / "proc")


@pytest.mark.parametrize(
    ("membership", "control", "words"),
    [
        (f"6:freezer:/docker/{ID}\n0::/docker/{ID}\n", f"freezer/docker/{ID}/freezer.state", ["FROZEN", "THAWED"]),
        (f"0::/{SCOPE}\n", f"{SCOPE}/cgroup.freeze", ["1", "0"]),
        (f"0::/{SCOPE}/init.scope\n", f"{SCOPE}/cgroup.freeze", ["1", "0"]),
        (f"0::/a b:c/{ID}\n", f"a b:c/{ID}/cgroup.freeze", ["1", "0"]),
    ],
    ids=["v1", "v2", "systemd in the container", "odd parent"],
)
def test_the_commands_write_to_the_cgroup_of_the_container(tmp_path, membership, control, words):
    others = ("system.slice/cgroup.freeze", f"{SCOPE}/init.scope/cgroup.freeze")
    freezer = freezer_of(tmp_path, membership, control, *others)
    written = []
    for command in (freezer.freeze_command, freezer.thaw_command):
        subprocess.run(["sh", "-c", command], check=True)
        written.append((tmp_path / control).read_text().strip())
    assert written == words
    assert [(tmp_path / other).read_text() for other in others] == ["", ""]


def test_a_shared_cgroup_is_not_used(tmp_path):
    assert freezer_of(tmp_path, "0::/system.slice\n", "system.slice/cgroup.freeze") is None


def test_a_process_that_has_ended(tmp_path):
    assert Freezer.of(ID, 7, cgroups=tmp_path, proc=tmp_path) is None


def test_a_freeze_that_stays_partial_is_undone(tmp_path, monkeypatch):
    monkeypatch.setattr(module, "_ATTEMPTS", 1)
    freezer = freezer_of(tmp_path, f"0::/{SCOPE}\n", f"{SCOPE}/cgroup.freeze")
    (tmp_path / SCOPE / "cgroup.events").write_text("populated 1\nfrozen 0\n")
    with pytest.raises(CopyFailed, match="do not stop"):
        freezer.freeze()
    assert (tmp_path / SCOPE / "cgroup.freeze").read_text() == "0"
