# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives leave their managers, and are taken from where they are."""

from __future__ import annotations

import os
import re
import shutil
from pathlib import Path

import pytest
from cases import CASES, RED, archives, two_swarms
from simulated_site import Site

from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = pytest.mark.thorough


def test_each_archive_is_copied_and_a_place_that_is_down_keeps_no_other_from_its_copy(site: Site) -> None:
    two_swarms(site)
    site.world.add_host("store", group="stores")
    copies = [str(site.controller / "copies"), {"host": "store", "directory": "/srv/copies", "keep_last": "1"}]
    options = {"backup_allow_control_plane_outage": True, "swarm_copies": copies}
    there = site.world.root("store") / "srv/copies"

    def copied() -> list[int]:
        return [len(list(place.glob("swarm_*"))) for place in (site.controller / "copies", there)]

    run = site.play("backup", "--check", **options)
    assert (run.status, copied()) == (0, [0, 0]), run.output
    run = site.play("backup", **options)
    assert (run.status, copied()) == (0, [2, 2]), run.output
    assert ["swarm_archive_on=store" in sheet.read_text() for sheet in there.glob("RECOVERY-*")] == [True, True]
    site.world.hosts["store"]["unreachable"] = "the cable is cut"
    run = site.play("backup", **options)
    assert run.status == 2
    assert "but the archive was NOT copied to /srv/copies on store" in run.output
    hosts = set(
        re.findall(r"ansible-playbook -i .*? quorate.swarm.copy_archive -e (copy_archive_host=\w+)", run.output)
    )
    assert copied()[1] == 2
    assert copied()[0] >= 2
    site.world.hosts["store"]["unreachable"] = ""
    for option in hosts:
        run = site.play("copy_archive", option, **options)
        assert run.status == 0, run.output
    newest = {f"{max(archives(site, host))}.age" for host in ("m2", "b1")}
    assert newest <= {path.name for path in there.iterdir()}


def test_archives_are_verified_from_another_host_by_their_names(site: Site) -> None:
    two_swarms(site)
    name = site.add_archive("m2").name
    where = {"verify_backup_host": "b1", "swarm_archive_on": "m2"}
    for archive in ("latest", name, f"/var/backups/quorate-swarm/{name}", ""):
        run = site.play("verify_backup", swarm_archive=archive, **where)
        assert run.status == 0, run.output
        assert "1 of 1 archives good at level raft" in run.output
    run = site.play("verify_backup", swarm_archive="/gone.tar.gz", **where)
    assert run.status == 2
    assert "/gone.tar.gz on b1: NOT GOOD: Could not fetch /gone.tar.gz: No such file or directory" in run.output


def test_a_backup_copies_its_own_archive_whichever_one_is_named_for_reading(site: Site) -> None:
    two_swarms(site)
    copies = site.controller / "copies"
    run = site.play("backup", "swarm_archive=/gone.tar.gz", f"swarm_copies={copies}", "backup_method=hot")
    assert (run.status, len(list(copies.glob("swarm_*")))) == (0, 2), run.output


def test_a_replay_asks_for_its_archive(site: Site) -> None:
    two_swarms(site)
    run = site.play("replay")
    assert run.status == 2
    assert "no archive is named. Add -e swarm_archive=" in run.output


def test_a_host_without_archives_is_named(site: Site) -> None:
    two_swarms(site)
    run = site.play("copy_archive", "copy_archive_host=m3", f"swarm_copies={site.controller}/copies")
    assert run.status == 2
    assert "no archive was found in /var/backups/quorate-swarm on m3" in run.output


def test_an_address_is_refused_before_the_backup_starts(site: Site) -> None:
    two_swarms(site)
    run = site.play("backup", "swarm_copies=store:/srv/copies", "backup_method=hot")
    assert run.status == 2
    assert "its directory looks like an address" in run.output
    assert not any(archives(site, host) for host in site.world.hosts)


def test_a_one_off_copy_leaves_the_history_of_the_inventory_alone_until_asked(site: Site) -> None:
    two_swarms(site)
    archive, copies = site.add_archive("m2"), site.controller / "copies"
    cluster = archive.name.split("_")[1]
    copies.mkdir()
    for year in range(2000, 2020):
        (copies / f"swarm_{cluster}_m2_{year}0101T000000Z.tar.gz").touch()
    one_off = ("copy_archive", "copy_archive_host=m2", f"swarm_copies={copies}")
    run = site.play(*one_off)
    assert (run.status, len(list(copies.glob("swarm_*")))) == (0, 21), run.output
    assert "(unrecorded: 20)" in run.output
    run = site.play(*one_off, "swarm_prune_all_series=true")
    assert (run.status, len(list(copies.glob("swarm_*")))) == (0, 14), run.output


@needs("restic")
def test_two_swarms_create_one_repository_once(site: Site, tmp_path: Path) -> None:
    """Two runs of `restic init` at once leave two master keys, of which only one opens the repository."""
    two_swarms(site)
    calls, wrapper = tmp_path / "calls", tmp_path / "programs/restic"
    wrapper.parent.mkdir()
    wrapper.write_text(
        f"""#!/bin/sh
        case " $* " in *" init "*) echo init >>{calls}; sleep 2;; esac
        exec {shutil.which("restic")} "$@"
        """
    )
    wrapper.chmod(0o755)
    site.environment["PATH"] = f"{wrapper.parent}:{os.environ['PATH']}"
    password = tmp_path / "password"
    password.write_text("of the copies")
    place = {"repository": str(site.controller / "shared"), "password_file": str(password), "initialize": True}
    run = site.play("backup", backup_allow_control_plane_outage=True, swarm_copies=[place])
    assert (run.status, calls.read_text().split()) == (0, ["init"]), run.output
    assert len(list(site.controller.glob("shared/snapshots/*"))) == 2


def test_a_copy_of_recovery_points_is_predicted_and_a_missing_secret_fails_only_the_copy(site: Site) -> None:
    case = CASES["backup_data"](site)
    copy = {
        "name": "far",
        "repository": f"local:{site.controller}/far",
        "password": "{{ in_vault }}",
        "initialize": True,
    }
    run = site.play("backup_data", "--check", "in_vault=secret", swarm_data_copies=[copy], **case.options)
    assert run.status == 0 and "copy far: Would be created" in run.output, run.output
    assert not (site.controller / "far").exists()
    run = site.play("backup_data", "-vvvv", swarm_data_copies=[copy], **case.options)
    assert run.status == 2 and "the copy swarm_data_copies FAILED" in run.output and case.done(), run.output


def test_an_execution_environment_refuses_every_form_of_a_copy_on_its_own_disk(site: Site) -> None:
    site.world.add_swarm(RED, ["m1"])
    lost, kept, address = (site.controller / name for name in ("lost", "kept", "address"))
    kept.mkdir()
    address.write_text(f"{lost}/3\n")
    restic = {"host": "localhost", "password": "secret", "initialize": True}
    copies = [
        str(kept),
        f"{lost}/1",
        {**restic, "repository": f"local:{lost}/2"},
        {**restic, "repository_file": str(address)},
    ]
    run = site.play(
        "backup", "backup_method=hot", awx_job_id=7, swarm_copies=copies, swarm_persistent_paths=[str(kept)]
    )
    assert run.status == 2 and "swarm_persistent_paths" in run.output, run.output
    assert (len(list(kept.glob("swarm_*"))), lost.exists()) == (1, False)
