# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data repository that a release wrote brings its swarm back on a fresh host, and takes new recovery points."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest
from helpers import databases
from helpers.backup import ask
from helpers.data import typed
from helpers.runner import STATS

from quorate_lab.process import wait_until

RELEASED = Path(__file__).parents[1] / "unit/fixtures/released"
RECIPES = Path(__file__).parent / "fixtures/released"


def tree_in_the_task(host, service):
    """What the service's container has at /data, in the form of the recording."""

    def container():
        return host.docker("ps", "--quiet", f"--filter=label=com.docker.swarm.service.name={service}")

    wait_until(container, timeout=60, what=f"the task of {service}")
    enter = "cd " + host.docker("inspect", "--format={{(index .Mounts 0).Source}}", container())
    lines = host.run(f"{enter} && find . -printf '%p\\t%y %U:%G %m %l\\n'").stdout.splitlines()
    entries = dict(line.strip().split("\t") for line in lines)
    for line in host.run(f"{enter} && find . -type f -exec sha256sum {{}} +").stdout.splitlines():
        checksum, path = line.split(maxsplit=1)
        entries[path] += f" {checksum}"
    return entries


def unpacked(archive, expected, directory):
    """The variables of a site with this repository."""
    subprocess.run(["tar", "-xzf", archive, "-C", directory], check=True)
    path = directory / archive.name.removesuffix(".tar.gz")
    return {"swarm_data_repository": {"directory": str(path), "password": expected["password"]}}


def restore_options(expected):
    return typed(
        swarm_recovery_point="latest",
        restore_move_address="true",
        restore_lost_managers=expected["address"],
        restore_confirmed="true",
    )


@pytest.mark.parametrize(
    ("release", "incomplete"),
    [("1.0.0", 0), ("1.1.0", 1), ("1.2.0", 1), ("1.3.0", 1), ("1.4.0", 1), ("1.5.0", 1), ("2.0.0", 1)],
)
def test_swarm_and_data_come_back_and_are_backed_up_again(lab_factory, playbook, tmp_path, release, incomplete):
    expected = json.loads((RELEASED / release / "data/expected.json").read_text())
    site = unpacked(RELEASED / release / "data/repository.tar.gz", expected, tmp_path)
    newest = {source: tree for point in expected["points"].values() for source, tree in point.items()}
    with lab_factory(1, 0, form_swarm=False) as lab:
        host = lab.host("m1")
        playbook(lab, "restore", site, restore_options(expected))

        assert ask(host, "GET", "/swarm")["ID"] == expected["cluster_id"]
        assert {each["Spec"]["Name"]: each["ID"] for each in ask(host, "GET", "/services")} == expected["services"]
        bind_sources = {"uploads": "/srv/uploads", "proxy": "/srv/settings" if release == "1.3.0" else "/srv/current"}
        for service in expected["services"]:
            assert tree_in_the_task(host, service) == newest[bind_sources.get(service, service)]

        # The recorded services of later releases decline the saving of their image.
        playbook(lab, "backup_data", site, typed(swarm_accepted_findings="recovery_gap:image"))
        points = playbook(lab, "remove_points", site, env=STATS).stats["quorate_remove_points"]["points"]
    assert sorted(point["complete"] for point in points) == [False] * incomplete + [True] * 3
    assert set(expected["points"]) < {point["id"] for point in points}


@pytest.mark.parametrize("release", ["1.1.0", "2.0.0"])
def test_the_dumps_of_the_recipes_and_a_saved_image_come_back(lab_factory, playbook, tmp_path, release):
    expected = json.loads((RECIPES / release / "recipes.json").read_text())
    site = unpacked(RECIPES / release / "recipes.tar.gz", expected, tmp_path)
    with lab_factory(1, 0, form_swarm=False) as lab:
        host = lab.host("m1")
        for kind in expected["databases"]:
            databases.load([host], kind)
        playbook(lab, "restore", site, restore_options(expected))

        for kind, content in expected["databases"].items():
            assert databases.Service(lab, kind, kind).container().assert_sound() == databases.Content(**content)
            assert host.run(f"cat /var/lib/docker/volumes/{kind}-data/_data/other").stdout == "text\n"
        assert host.docker("run", "--rm", "built:1", "ls", "/built") == "/built"
