# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""renew_trust replaces the raft key of every manager, and leaves autolock as it was, whatever interrupts it."""

from __future__ import annotations

import base64
import re
import tarfile
from pathlib import Path

import pytest
from helpers.backup import DIRECTORY, archives, ask, meanwhile, wait_until_healthy
from helpers.escrow import Escrow, fitting_keys
from helpers.power import state
from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

from quorate_lab import Host
from quorate_lab.process import wait_until

KEY_FILE = "swarm/certificates/swarm-node.key"
HOOK = "usr/lib/python3/dist-packages"
#: Lets a module on a lab host kill itself, or hang, before a request that follows some updates of the swarm.
INTERRUPTION = """
import http.client, os, time
module, updates, send = os.getpid(), [], http.client.HTTPConnection.putrequest

def putrequest(self, method, url, *args, **options):
    if len(updates) == {updates} and os.getpid() == module:
        open("/root/interrupted", "w").close()
        {action}
    updates.extend([url] if "/swarm/update" in url else [])
    return send(self, method, url, *args, **options)

http.client.HTTPConnection.putrequest = putrequest
"""


def interrupt(host: Host, *, updates: int, action: str) -> None:
    host.run(["tee", f"/{HOOK}/interruption.py"], input=INTERRUPTION.format(updates=updates, action=action))
    host.run(["tee", f"/{HOOK}/interruption.pth"], input="import interruption\n")


def end_interruptions(host: Host) -> None:
    host.run(["rm", f"/{HOOK}/interruption.pth", "/root/interrupted"])


def unlock_key(manager: Host) -> str:
    return str(ask(manager, "GET", "/swarm/unlockkey")["UnlockKey"])


def settings(manager: Host) -> tuple[bool, dict[str, str]]:
    spec = ask(manager, "GET", "/swarm")["Spec"]
    return spec["EncryptionConfig"]["AutoLockManagers"], spec["Labels"]


def raw(key: str) -> bytes:
    return base64.b64decode(key.removeprefix("SWMKEY-1-") + "=")


def raft_key(manager: Host) -> bytes:
    """Read the raft key from a manager's disk, without code of the collection."""
    pem = (manager.docker_directory / KEY_FILE).read_text()
    record = base64.b64decode(pem.split("raft-dek: ")[1].split()[0])
    key = unlock_key(manager)
    return SecretBox(raw(key)).decrypt(record[4:52], record[54:78]) if key else record[2:]


def decrypted(archive: Path, key: bytes) -> bytes:
    """All records in the log and the snapshots of an archive that a raft key opens."""
    with tarfile.open(archive) as tar:
        files = [tar.extractfile(member).read() for member in tar if member.name.endswith((".wal", ".snap"))]
    plain = b""
    for content in files:
        # MaybeEncryptedRecord: algorithm 1, the length of the data as a varint, the data, and a nonce of 24 bytes.
        for found in re.finditer(rb"\x08\x01\x12([\x80-\xff]{0,3}[\x00-\x7f])", content):
            end = found.end() + sum((byte & 127) << 7 * place for place, byte in enumerate(found[1]))
            try:
                plain += SecretBox(key).decrypt(content[found.end() : end], content[end + 2 : end + 26])
            except CryptoError, ValueError:
                continue
    return plain


@pytest.fixture
def run(playbook, tmp_path):
    """Run a playbook, with an escrow only for a swarm that has autolock."""
    escrow = Escrow(tmp_path)

    def run_playbook(lab, name, *, check_rc=True, **options):
        confirmed = {"renew_trust_confirmed": True, "renew_trust_older_than": 0} if name == "renew_trust" else {}
        own = escrow.configuration if lab.unlock_key else {}
        return playbook(lab, name, {**own, **confirmed, **options}, escrow.args, check_rc)

    run_playbook.escrow = escrow
    return run_playbook


@pytest.mark.parametrize("autolock", [True, False])
def test_no_former_raft_key_opens_anything_new(lab_factory, run, autolock):
    with lab_factory(managers=3, workers=0, autolock=autolock) as lab:
        managers = list(lab.hosts.values())
        former = [raft_key(manager) for manager in managers]
        run(lab, "renew_trust", backup_method="hot")
        assert not {raft_key(manager) for manager in managers} & set(former)
        assert settings(managers[0]) == (autolock, {})
        assert not any((manager.docker_directory / "quorate-swarm-node.key").exists() for manager in managers)

        managers[0].run("printf made-afterwards | docker secret create later -")
        run(lab, "backup", backup_method="hot", backup_hosts="m2")
        archive = lab.hosts["m2"].disk / DIRECTORY.lstrip("/") / Path(archives(lab.hosts["m2"])[-1]).name
        assert b"made-afterwards" in decrypted(archive, raft_key(lab.hosts["m2"]))
        stolen = decrypted(archive, former[1])
        assert b"made-afterwards" not in stolen
        assert ask(managers[0], "GET", "/swarm")["JoinTokens"]["Manager"].encode() not in stolen
        if autolock:
            assert raw(unlock_key(managers[0])) not in stolen
            assert run.escrow.entries()[0]["key"] == unlock_key(managers[0])
        run(lab, "history")


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("autolock", [True, False])
def test_a_kill_or_a_power_cut_while_autolock_is_switched(lab_factory, run, autolock):
    with lab_factory(managers=1, workers=0, autolock=autolock) as lab:
        manager = lab.hosts["m1"]
        former = raft_key(manager)
        interrupt(manager, updates=1, action="os.kill(module, 9)")
        run(lab, "renew_trust", check_rc=False)
        end_interruptions(manager)
        assert settings(manager) == (autolock, {})
        assert raft_key(manager) != former
        assert not autolock or fitting_keys(manager, [entry["key"] for entry in run.escrow.entries()])

        # Between the two requests; and, with autolock, after them, while only the swarm has its new unlock key.
        for updates in (1, 2) if autolock else (1,):
            interrupt(manager, updates=updates, action="time.sleep(600)")
            with meanwhile(lambda: run(lab, "renew_trust", check_rc=False)) as result:
                wait_until((manager.disk / "root/interrupted").exists, timeout=300, what="the interruption")
                wait_until(lambda: has_settled(manager), timeout=30, what="the key file")
                manager.kill()
                assert result().rc != 0
            manager.start()
            end_interruptions(manager)
            if updates == 2 or not autolock:
                wait_until(lambda: state(manager) == "locked", timeout=60, what="a locked manager")
                run(lab, "unlock")
            wait_until_healthy(manager)
            if updates == 1:
                assert "replacement of the raft keys" in " ".join(run(lab, "backup", check_rc=False).stdout.split())
                run(lab, "renew_trust", renew_trust_older_than=365)
            assert settings(manager) == (autolock, {})
            assert not autolock or fitting_keys(manager, [entry["key"] for entry in run.escrow.entries()])


def has_settled(manager: Host) -> bool:
    """Whether the key file has followed the swarm, and has a single raft key."""
    pem = (manager.docker_directory / KEY_FILE).read_text()
    return ("ENCRYPTED" in pem) == settings(manager)[0] and "raft-dek-" not in pem
