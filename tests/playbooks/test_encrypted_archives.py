# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives are encrypted before they are stored outside a manager, and the password stays on the controller."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path

import pyrage
import pytest
from cases import CASES, RED, archives
from simulated_site import Site
from simulated_swarm import BACKUP_PASSWORD

from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = pytest.mark.slow
STORE = {"host": "store", "directory": "/srv/copies"}
CHANGED = {"swarm_backup_password": "the new one", "swarm_backup_former_passwords": [BACKUP_PASSWORD]}


@pytest.fixture
def swarm(site: Site) -> Site:
    site.world.add_swarm(RED, ["m1"], ["w1"])
    site.world.add_host("store", group="stores")
    site.variables = {"backup_method": "hot"}
    return site


def stored(directory: Path) -> list[Path]:
    return sorted(directory.glob("swarm_*"))


def opened(archive: Path, password: str = BACKUP_PASSWORD) -> bytes:
    return bytes(pyrage.passphrase.decrypt(archive.read_bytes(), password))


def original(site: Site, copy: Path) -> bytes:
    return (site.world.root("m1") / "var/backups/quorate-swarm" / copy.name.removesuffix(".age")).read_bytes()


def options_sent_to_nodes(site: Site) -> str:
    calls = map(json.loads, (site.world.folder / "all_calls").read_text().splitlines())
    return json.dumps([options for host, dummy, options in calls if host != "localhost"])


def succeed(site: Site, playbook: str, *arguments: str, **options: object) -> str:
    run = site.play(playbook, *arguments, **options)
    assert run.status == 0, run.output
    return run.output


def fail(site: Site, playbook: str, *arguments: str, **options: object) -> str:
    run = site.play(playbook, *arguments, **options)
    assert run.status == 2, run.output
    return run.output


def test_every_directory_gets_the_same_encrypted_file_unless_it_opts_out(swarm: Site) -> None:
    plain = {"host": "store", "directory": "/srv/plain", "encrypt": False}
    hosts = ("store", "w1", "m1")
    swarm.variables["swarm_copies"] = ["~/copies", *({**STORE, "host": host} for host in hosts), plain]
    succeed(swarm, "backup")
    places = [swarm.controller / "copies", *(swarm.world.root(host) / "srv/copies" for host in hosts)]
    copies = [copy for place in places for copy in stored(place)]
    assert len(copies) == 4 and len({copy.read_bytes() for copy in copies}) == 1
    assert opened(copies[0]) == original(swarm, copies[0])
    (unencrypted,) = stored(swarm.world.root("store") / "srv/plain")
    assert unencrypted.read_bytes() == original(swarm, unencrypted)
    assert BACKUP_PASSWORD not in options_sent_to_nodes(swarm)
    for place in places:
        assert not any(BACKUP_PASSWORD.encode() in file.read_bytes() for file in place.iterdir())
    assert "swarm_backup_password: " in next(places[0].glob("RECOVERY-*")).read_text()


def test_a_good_copy_is_not_written_again_and_a_damaged_one_is(swarm: Site) -> None:
    swarm.variables["swarm_copies"] = ["~/copies", STORE]
    succeed(swarm, "backup")
    copies = [*stored(swarm.controller / "copies"), *stored(swarm.world.root("store") / "srv/copies")]
    before = copies[0].read_bytes()
    for arguments in ((), ("--check",)):
        assert "changed=0" in succeed(swarm, "copy_archive", "copy_archive_host=m1", *arguments)
    copies[1].write_bytes(before[:-1])
    succeed(swarm, "copy_archive", "copy_archive_host=m1")
    assert copies[0].read_bytes() == before
    assert opened(copies[1]) == original(swarm, copies[1])


@needs("openssl")
def test_the_printed_command_makes_the_missing_password_and_hides_no_variable(swarm: Site) -> None:
    project = swarm.world.folder
    (project / "group_vars").mkdir()
    (project / "group_vars/all.yml").write_text("swarm_copies: ~/copies")
    swarm.variables["swarm_backup_password"] = ""
    assert "swarm_backup_password is not set" in fail(swarm, "backup", "--check")
    swarm.callback = "quorate.swarm.summary"
    command = re.search(r"(?m)(test ! -s .*)$", fail(swarm, "backup"))
    assert command and not archives(swarm, "m1") and not (swarm.controller / "copies").exists()

    def paste() -> subprocess.CompletedProcess[str]:
        environment = {
            "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
            "ANSIBLE_HOME": str(project),
            "ANSIBLE_VAULT_PASSWORD_FILE": "vault-password",
            "LC_ALL": "C.UTF-8",
        }
        return subprocess.run(
            ["sh", "-c", command[1]], cwd=project, env=environment, capture_output=True, text=True, check=False
        )

    password = paste().stdout.split()[0]
    assert paste().returncode == 1
    assert password not in (project / "group_vars/all/password.yml").read_text()
    succeed(swarm, "backup")
    (copy,) = stored(swarm.controller / "copies")
    assert opened(copy, password) == original(swarm, copy)


def test_no_password_is_needed_if_nothing_uses_it(swarm: Site) -> None:
    swarm.variables["swarm_backup_password"] = "{{ in_a_closed_vault }}"
    succeed(swarm, "backup")
    succeed(swarm, "backup", swarm_copies=[{**STORE, "encrypt": False}])


@pytest.mark.parametrize("operation", ["maintain", "renew_trust", "repair"])
def test_an_operation_with_a_backup_refuses_first_and_can_go_on_without_copies(site: Site, operation: str) -> None:
    case = CASES[operation](site)
    site.variables |= {"swarm_copies": ["~/copies"], "swarm_backup_password": ""}
    before = site.everything()
    output = fail(site, operation, **case.options)
    assert "swarm_backup_password is not set" in output and site.everything() == before
    if operation == "repair":
        option = re.search(r"without off-site archives, add (-e '.*?')\. ", output)
        assert option, output
        succeed(site, operation, *shlex.split(option[1]), **case.options)
        assert case.done()


@pytest.mark.parametrize("place", [{"directory": "/srv", "encrypt": False}, {"repository": "/srv", "password": "own"}])
@pytest.mark.parametrize("group", ["swarm_workers", "stores"])
def test_a_worker_gets_nothing_that_it_could_read(swarm: Site, place: dict[str, object], group: str) -> None:
    swarm.world.hosts["w1"]["group"] = group
    assert "w1 is a worker" in fail(swarm, "backup", swarm_copies=[{"host": "w1", **place}])
    assert not archives(swarm, "m1")


def test_a_reader_takes_any_known_password_and_tells_a_wrong_one_from_damage(swarm: Site) -> None:
    succeed(swarm, "backup", swarm_copies=[STORE])
    (copy,) = stored(swarm.world.root("store") / "srv/copies")
    swarm.variables |= {"swarm_archive_on": "store", "swarm_archive": f"/srv/copies/{copy.stem}"}
    assert "1 of 1 archives good" in succeed(swarm, "verify_backup", **CHANGED)
    wrong = fail(swarm, "verify_backup", swarm_backup_password="another")
    assert "to swarm_backup_former_passwords" in wrong and "damaged" not in wrong
    copy.write_bytes(copy.read_bytes()[:-1])
    assert "it is damaged or cut short" in fail(swarm, "verify_backup")
    assert BACKUP_PASSWORD not in options_sent_to_nodes(swarm)


@needs("age")
def test_an_archive_for_recipients_needs_no_password(swarm: Site) -> None:
    identity = pyrage.x25519.Identity.generate()
    (swarm.controller / "identity").write_text(str(identity))
    swarm.variables["swarm_backup_password"] = ""
    place = {"host": "localhost", "directory": "~/copies", "recipients": [str(identity.to_public())]}
    succeed(swarm, "backup", swarm_copies=[place])
    (copy,) = stored(swarm.controller / "copies")
    copy.write_bytes(pyrage.encrypt(copy.read_bytes(), [identity.to_public()]))  # the simulated age only copies
    swarm.variables |= {"swarm_archive_on": "localhost", "swarm_archive": "~/copies/latest"}
    assert "Set swarm_archive_age_identity" in fail(swarm, "verify_backup")
    succeed(swarm, "verify_backup", swarm_archive_age_identity="~/identity")


def test_a_backup_moves_earlier_archives_to_a_new_password_and_names_those_that_it_cannot(swarm: Site) -> None:
    swarm.variables["swarm_copies"] = ["~/copies", STORE]
    succeed(swarm, "backup", swarm_backup_password="forgotten")
    succeed(swarm, "backup")
    places = [swarm.controller / "copies", swarm.world.root("store") / "srv/copies"]
    forgotten, earlier = stored(places[0])
    content = opened(earlier)
    succeed(swarm, "backup", "--check", **CHANGED)
    assert opened(earlier) == content
    output = succeed(swarm, "backup", **CHANGED)
    assert "Moved 1 earlier archive in /srv/copies on store to the current password" in output
    assert re.search(rf"keep the former passwords for 1 archive in /srv/copies on store .*{forgotten.name}", output)
    for place in places:
        assert len(stored(place)) == 3
        assert opened(place / earlier.name, "the new one") == content
        assert opened(place / forgotten.name, "forgotten")
    assert "Moved" not in succeed(swarm, "backup", **CHANGED)


@needs("restic")
def test_only_the_controller_opens_a_repository_without_a_password(swarm: Site) -> None:
    place = {"repository": str(swarm.controller / "restic"), "initialize": True}

    def opens(password: str) -> bool:
        command = ["restic", "--no-cache", "-r", str(place["repository"]), "cat", "config"]
        environment = {"PATH": os.environ["PATH"], "RESTIC_PASSWORD": password}
        return not subprocess.run(command, env=environment, capture_output=True, check=False).returncode

    assert "stays on the controller" in fail(swarm, "backup", swarm_copies=[{**place, "host": "store"}])
    succeed(swarm, "backup", swarm_copies=[place])
    assert opens(BACKUP_PASSWORD)
    assert "1 of 1 archives good" in succeed(swarm, "verify_backup", swarm_archive_restic=place, **CHANGED)
    assert BACKUP_PASSWORD not in options_sent_to_nodes(swarm)
