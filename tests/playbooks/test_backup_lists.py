# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""list_backups with copies of archives, and restore_files on the controller."""

from __future__ import annotations

import re
import shutil

import pytest
from cases import BLUE, KEY, RED, list_backups, restore_files
from simulated_site import Site

pytestmark = pytest.mark.thorough


@pytest.mark.parametrize(("down", "reader"), [(["m1"], "m2"), (["m1", "m2", "m3"], "the controller")])
def test_each_copy_of_archives_is_listed_once_or_named(site: Site, down: list[str], reader: str) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    archive = site.add_archive("m1")
    for directory in (site.controller / "near", site.controller / "restic", site.world.root("w1") / "srv/far"):
        shutil.copytree(archive.parent, directory)
    copies = [
        {"host": "m1", "directory": "/srv/lost"},
        str(site.controller / "near"),
        str(site.controller / "unmounted"),
        {"host": "w1", "directory": "/srv/far", "become": False},
        {"repository": str(site.controller / "restic"), "password": KEY},
    ]
    for name in down:
        site.world.hosts[name]["unreachable"] = "it is off"
    run = site.play("list_backups", swarm_copies=copies)
    assert run.status == 2, run.output
    assert sum(line.endswith(f"  {archive.name}") for line in run.output.splitlines()) == 3
    for place in ("near on the controller", "/srv/far on w1", f"restic on {reader}"):
        assert f"{place}, newest first" in run.output
    assert "NOT READ: /srv/lost on m1" in run.output
    assert "unmounted on the controller: the directory does not exist" in run.output


def test_an_incomplete_list_passes_only_with_the_printed_option(site: Site) -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    archive = site.add_archive("m1")
    site.world.hosts["m3"]["unreachable"] = "it is off"
    run = site.play("list_backups")
    option = re.search(r"accept this list: add -e (\w+=\w+)", run.output)
    assert run.status == 2 and archive.name in run.output and option, run.output
    assert site.play("list_backups", option[1]).status == 0


def test_each_swarm_may_have_its_own_places(site: Site) -> None:
    options = list_backups(site).options
    site.world.add_swarm(BLUE, ["b1"])
    shutil.copytree(site.controller / "repository", site.controller / "blue")
    directory = f"{site.controller}/{{{{ 'blue' if inventory_hostname == 'b1' else 'repository' }}}}"
    options["swarm_data_repository"]["repository"] = f"local:{directory}"
    run = site.play("list_backups", swarm_copies=[directory], **options)
    assert run.status == 0, run.output
    for name in ("repository", "blue"):
        assert (
            run.output.count(f"/{name}, newest first")
            == run.output.count(f"No archives in {site.controller}/{name}")
            == 1
        )


def test_the_controller_reads_by_its_own_address_and_writes_only_to_a_disk_that_lasts(site: Site) -> None:
    options = restore_files(site).options
    options["swarm_data_repository"]["node_repository"] = f"local:{site.controller}/only-on-nodes"
    typed = ("restore_files_host=localhost", "restore_files_directory=out")
    run = site.play("restore_files", *typed, awx_job_id=7, **options)
    assert run.status != 0 and "swarm_persistent_paths" in run.output
    run = site.play("restore_files", *typed, **options)
    assert run.status == 0, run.output
    assert [file.read_text() for file in site.controller.glob("out/*/content")] == ["second queue"]
