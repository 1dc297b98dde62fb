# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Archives whose key file and raft store come from opposite sides of a change of the unlock key.

Hot backups of 1.1.0 and earlier accepted such copies. The tests join the halves of two real archives.
"""

from __future__ import annotations

import pytest
from helpers.backup import ask
from helpers.escrow import Escrow
from helpers.restore import (
    engine_off,
    engine_on,
    fetch,
    give,
    local,
    pack,
    read_manifest,
    unlock,
    unpack,
    with_file,
    with_manifest,
)

from quorate_lab.process import wait_until


def back_up(lab, module, directory):
    """Return a hot archive of m1, and the unlock key at that time."""
    host = lab.hosts["m1"]
    path = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    return fetch(host, path, directory), ask(host, "GET", "/swarm/unlockkey")["UnlockKey"]


def mix(*, key_file_from, store_from):
    name, content = next((info.name, data) for info, data in unpack(key_file_from) if info.name.endswith("node.key"))
    source = read_manifest(key_file_from)
    fields = {field: source[field] for field in ("autolock", "unlock_key_fingerprint", "kek_version")}
    members = with_manifest(with_file(unpack(store_from), name, content), lambda manifest: manifest.update(fields))
    path = store_from.with_name(f"mixed-{store_from.name}")
    pack(members, path)
    return path


def boot(lab, module, archive, key):
    options = {"archive": give(archive, lab.hosts["m1"]), "level": "boot", "unlock_keys": [key]}
    (info,) = module(lab, "m1", "swarm_backup_info", **options)["archives"]
    assert info["problem"] is None
    return info


@pytest.mark.parametrize(("managers", "newer_half"), [(1, "store"), (3, "key file")])
def test_the_restored_swarm_has_the_key_of_the_store(lab_factory, module, playbook, tmp_path, managers, newer_half):
    with lab_factory(managers=managers, workers=0, autolock=True) as lab:
        host = lab.hosts["m1"]
        host.run(["docker", "config", "create", "kept", "-"], input="in the archive")
        before = back_up(lab, module, tmp_path)
        host.docker("swarm", "unlock-key", "--rotate", "--quiet")
        after = back_up(lab, module, tmp_path)
        (key_file, given_key), (store, stored_key) = (before, after) if newer_half == "store" else (after, before)
        archive = mix(key_file_from=key_file, store_from=store)
        fingerprint = read_manifest(store)["unlock_key_fingerprint"]

        info = boot(lab, module, archive, given_key)
        assert (info["unlock_key_is_current"], info["boot"]["key"]) == (False, "proven")

        for each in lab.hosts.values():
            engine_off(each)
        options = {"archive": give(archive, host), "unlock_keys": [given_key], "replace_state": True}
        play = {"hosts": "m1", "gather_facts": False, "tasks": [{"quorate.swarm.swarm_restore": options}]}
        run = playbook(lab, [play])
        assert fingerprint in run.stdout + run.stderr
        assert "SWMKEY" not in run.stdout + run.stderr
        engine_off(host)
        engine_on(host)
        wait_until(lambda: local(host)["LocalNodeState"] == "locked", timeout=60, what="the locked manager")
        unlock(host, stored_key)
        assert [config["Spec"]["Name"] for config in ask(host, "GET", "/configs")] == ["kept"]

        if managers == 1:
            # The module has left the swarm as a playbook does that is killed right after it.
            variables = {
                "restore_host": "m1",
                "swarm_archive": str(archive),
                "swarm_unlock_keys": [given_key],
                "restore_confirmed": True,
            }
            repeated = playbook(lab, "restore", variables)
            assert fingerprint in repeated.stdout
            assert "docker swarm unlock-key" in repeated.stdout

            escrow = Escrow(tmp_path)
            for options in ({}, {"restore_replace_state": True}):
                playbook(lab, "restore", {**escrow.configuration, **variables, **options}, escrow.args)
                current = ask(host, "GET", "/swarm/unlockkey")["UnlockKey"]
                assert current not in (given_key, stored_key)
                assert escrow.entries()[0]["key"] == current


def test_an_archive_from_the_moment_when_autolock_was_disabled_boots(lab_factory, module, tmp_path):
    with lab_factory(managers=1, workers=0, autolock=True) as lab:
        locked, key = back_up(lab, module, tmp_path)
        lab.hosts["m1"].docker("swarm", "update", "--autolock=false")
        unlocked = back_up(lab, module, tmp_path)[0]
        assert boot(lab, module, mix(key_file_from=locked, store_from=unlocked), key)["boot"]["autolock"] is False
