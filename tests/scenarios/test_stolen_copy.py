# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of any destination reveals nothing. With the sheet, the password and the escrow, the one on S3 restores everything."""

from __future__ import annotations

import base64
import json
import re
import shutil
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from helpers import canaries
from helpers.backup import ask, nodes
from helpers.data import Repository, password_of, replace_all_hosts
from helpers.escrow import Escrow
from helpers.new_user import run_as_new_user
from helpers.restore import identity, with_new_tokens
from helpers.s3 import Bucket, s3_server
from helpers.sheet import follow, new_controller
from helpers.watch import BACKUP_PASSWORD
from helpers.wiretap import Haystack

from quorate_lab import Lab

pytestmark = pytest.mark.sequence

#: The node of each service and its volume.
SERVICES = {"notes": "m1", "orders": "w1", "uploads": "w2"}
SUMMARY = "ANSIBLE_STDOUT_CALLBACK=quorate.swarm.summary"


@dataclass(repr=False)
class Site:
    lab: Lab
    bucket: Bucket
    home: Path
    escrow: Escrow
    cluster_id: str
    texts: dict[str, str] = field(default_factory=dict)  #: of each volume, and of the secret `password`

    @property
    def sheet(self):
        return (self.bucket.directory / f"swarm/RECOVERY-{self.cluster_id}.txt").read_text()


@pytest.fixture(scope="module")
def site(lab_factory, tmp_path_factory):
    """An autolocked swarm after one backup, whose only password is swarm_backup_password."""
    directory = tmp_path_factory.mktemp("site")
    with lab_factory(managers=1, workers=2, autolock=True) as lab, s3_server(lab) as bucket:
        m1, home = lab.host("m1"), directory / "old"
        site = Site(lab, bucket, home, Escrow(directory), ask(m1, "GET", "/swarm")["ID"])
        site.escrow.put(site.cluster_id, [lab.unlock_key])
        site.texts["password"] = canaries.create_secret(m1, "password")
        for name, node in SERVICES.items():
            site.texts[name] = canaries.deploy(m1, lab.host(node), name, "--secret=password")
        env = new_controller(lab, home)
        offsite = {"repository": bucket.repository(), "environment": bucket.environment, "initialize": True}
        variables = {
            "swarm_backup_password": BACKUP_PASSWORD,
            "swarm_data_repository": "~/main",
            "swarm_data_copies": [{"name": "offsite", **offsite}, {"name": "nas", "directory": "~/secondary"}],
            **site.escrow.configuration,
        }
        (home / "inventory").write_text("[swarm_managers]\nm1\n[swarm_workers]\nw[1:2]\n")
        (home / "site.json").write_text(json.dumps(variables))
        command = f"ansible-playbook -i inventory quorate.swarm.backup_data -e @site.json {' '.join(site.escrow.args)}"
        run_as_new_user(f"{SUMMARY} {command}", home, env)
        yield site


@pytest.mark.parametrize("destination", ["main", "secondary", "bucket"])
def test_a_copy_without_the_password_reveals_neither_a_volume_nor_a_secret(site, destination, tmp_path):
    copy = tmp_path / "copy"
    shutil.copytree(site.bucket.directory / "swarm" if destination == "bucket" else site.home / destination, copy)
    repository = Repository(str(copy), password=BACKUP_PASSWORD)
    (point,) = repository.points()
    assert (repository.extract(point, "orders", tmp_path / "restored") / "file").read_text() == site.texts["orders"]

    parts = repository.parts()
    tokens = ask(site.lab.host("m1"), "GET", "/swarm")["JoinTokens"]
    texts = {**site.texts, **tokens, **site.bucket.environment, "the unlock key": site.lab.unlock_key}
    texts |= {f"the password of {part}": password_of(part, BACKUP_PASSWORD) for part in parts}
    needles = {text.encode(): what for what, text in texts.items()}
    for part in parts:
        key = json.loads(repository.restic(part, "cat", "masterkey", "--quiet").stdout)
        needles[base64.b64decode(key["encrypt"])] = f"the master key of {part}"
    stolen = Haystack()
    stolen.add_files(copy)
    assert stolen.find({site.cluster_id.encode(): "the sheet"})
    assert stolen.find(needles) == {}

    # Every other file is one that restic has encrypted, or has a key that needs the password.
    beside = {path.name for path in copy.iterdir()} - {*parts, "reserve", ".lock"}
    assert beside == {f"RECOVERY-{site.cluster_id}.txt"}
    for part in parts:
        names = {path.name for path in (copy / part).rglob("*") if path.is_file()}
        assert [name for name in names if not re.fullmatch("config|[0-9a-f]{64}", name)] == []
        assert "no errors were found" in repository.restic(part, "check", "--read-data").stdout
        for guess in (site.cluster_id, password_of(part, "")):
            assert repository.restic(part, "snapshots", password=guess, check=False).returncode


def test_the_sheets_stock_commands_restore_a_volume_and_an_archive(site, tmp_path):
    """The first line fetches the manifest, which has the values for the others."""
    commands = re.findall(
        r"(?m)^# {4}(.*)", site.sheet.partition("# Without the collection")[2].partition("# The stores")[0]
    )
    env = {"PATH": "/usr/bin:/bin", "HOME": str(tmp_path), **site.bucket.environment}
    env |= {"REPO": site.bucket.repository(), "SECRET": BACKUP_PASSWORD}
    run_as_new_user("\n".join(["set +x", *commands[:1]]), tmp_path, env)
    manifest = json.loads((tmp_path / "point/manifest.json").read_text())
    (copy,) = [copy for copy in manifest["copies"] if copy["source"] == "orders"]
    assert "-w1-" in copy["store"] and copy["store"] in site.sheet
    env |= {name.upper(): copy[name] for name in ("store", "snapshot", "entry")}
    run_as_new_user("\n".join(["set +x", *commands]), tmp_path, env)

    assert (tmp_path / "volume" / copy["entry"] / "file").read_text() == site.texts["orders"]
    (archive,) = tmp_path.glob("point/*.tar.gz")
    subprocess.run(["tar", "--extract", "--file", archive], cwd=tmp_path, check=True)
    authority = ask(site.lab.host("m1"), "GET", "/swarm")["TLSInfo"]["TrustRoot"]
    assert (tmp_path / "swarm/certificates/swarm-root-ca.crt").read_text() == authority
    assert list(tmp_path.glob("swarm/raft/wal-v3-encrypted/*.wal"))


def test_the_sheet_restores_everything_from_s3_on_fewer_hosts_with_other_names(site, tmp_path):
    lab, before = site.lab, identity(site.lab.host("m1"))
    shutil.rmtree(site.home)
    replace_all_hosts(lab, ["first", "second"])

    # The user edits the hosts of the inventory, and says which of them replaces each node.
    sheet = re.sub(r"(?m)^    w2: .*\n", "", site.sheet)
    for old, new in {"m1": "first", "w1": "second"}.items():
        sheet = re.sub(rf"(?m)^    {old}: .*", f"    {new}:", sheet)
    sheet = sheet.replace("  vars:\n", "  vars:\n    restore_nodes: {m1: first, w1: second, w2: second}\n")
    credentials = {f"copy1_{name.lower()}": value for name, value in site.bucket.environment.items()}
    secrets = {"the_unlock_key": site.escrow.entries()[0]["key"], "backup_password": BACKUP_PASSWORD}
    follow(sheet, tmp_path / "new", new_controller(lab, tmp_path / "new"), {**secrets, **credentials})

    first, second = lab.host("first"), lab.host("second")
    for name, host in {"notes": first, "orders": second, "uploads": second}.items():
        assert canaries.seen_by_task(host, name) == site.texts[name]
        assert canaries.seen_by_task(host, name, "/run/secrets/password") == site.texts["password"]
    assert nodes(first) == {"first": "leader", "second": "ready"}
    after, expected = identity(first), with_new_tokens(before)
    del after["services"], expected["services"]  # their constraints name the new hosts
    assert after == expected
