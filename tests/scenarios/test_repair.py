# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only manager of a swarm is damaged, and there is no backup."""

from __future__ import annotations

import base64
import os
import re
import shutil
from contextlib import suppress

import pytest
from helpers import damage
from helpers.ad_hoc import ad_hoc_plays
from helpers.backup import LARGE_CONFIG, archives, ask, engine_started, nodes
from helpers.damage import Application, config_names, create_config, keys, state
from helpers.manual import DOCS, code_blocks
from helpers.restore import engine_off, engine_on, entries, local, switch, unlock, with_new_tokens
from helpers.runner import STATS, Runner

from quorate_lab.process import wait_until
from quorate_lab.slots import borrowed_lab

CONFIRMED = ["-e", "repair_confirmed=true"]


@pytest.fixture(scope="module")
def playbook(tmp_path_factory):
    return Runner(tmp_path_factory.mktemp("ansible"), reuse_modules=True).playbook


def several(host):
    damage.expire_certificate(host)
    damage.garble_snapshot(host)
    damage.tear_tail(host)
    damage.zero_task_database(host)
    damage.empty_state_files(host)


#: The damage, whether the engine is then started as a boot would, and what the diagnosis says.
KINDS = {
    "torn_tail": (damage.tear_tail, False, r"\.wal at offset \d+: the record is torn"),
    "garbled_tail": (lambda host: damage.garble_entry(host, -1), True, r"\.wal at offset \d+: the checksum"),
    "snapshot": (damage.garble_snapshot, False, r"\.snap: the checksum"),
    "tasks_db_corrupt": (damage.zero_task_database, True, r"tasks\.db is corrupt"),
    "tasks_db_oversized": (damage.inflate_task_database, False, r"tasks\.db has grown to 3072 MiB"),
    "state_files_empty": (damage.empty_state_files, True, r"docker-state\.json is empty"),
    "state_files_missing": (damage.remove_state_files, True, r"docker-state\.json is missing"),
    "certificate_expired": (damage.expire_certificate, True, r"swarm-node\.crt expired at"),
    "certificates_missing": (damage.remove_certificates, False, r"starting the engine would delete everything"),
    "several": (several, True, r"(?s)expired at.*is empty.*is corrupt.*\.snap.*\.wal"),
}


#: Every kind runs in the long tests, these with autolock. The matrix has the other combinations.
WITH_AUTOLOCK = {"garbled_tail", "tasks_db_corrupt", "state_files_missing", "certificate_expired", "several"}
DAMAGE_CASES = [
    pytest.param(
        kind,
        autolock,
        id=f"{kind}-{'autolock' if autolock else 'open'}",
        marks=() if autolock == (kind in WITH_AUTOLOCK) else pytest.mark.matrix,
    )
    for kind in KINDS
    for autolock in (False, True)
]


@pytest.mark.parametrize(("kind", "autolock"), DAMAGE_CASES)
def test_each_kind_of_damage(lab_factory, playbook, kind, autolock):
    strike, boots, diagnosis = KINDS[kind]
    with lab_factory(1, 0, autolock) as lab:
        m1 = lab.hosts["m1"]
        application = Application.deploy(m1)
        if kind in ("snapshot", "several"):
            if autolock:  # enabling it has changed the raft key, so only an older snapshot can replace the newest
                m1.docker("swarm", "update", "--max-snapshots", "1")
                damage.write_snapshot(m1)
            damage.write_snapshot(m1)
            m1.docker("node", "update", "--label-add", "padding=last", "m1")
        engine_off(m1)
        strike(m1)
        if boots:
            damage.try_to_start(m1)
        log = entries(state(m1) / "raft")

        run = playbook(lab, "repair", keys(lab), CONFIRMED, env=STATS)

        assert re.search(diagnosis, "\n".join(run.told("Plan the repair"))), run.readable()
        assert run.stats["quorate_repair"]["good"]
        application.check()
        (original,) = m1.docker_directory.glob("swarm.quarantine-*")
        assert entries(original / "raft") == log
        assert len(archives(m1)) == 1 and not switch(m1)
        assert not list(m1.docker_directory.glob(".quorate-swarm-*"))
        if autolock:
            engine_off(m1)
            engine_on(m1)
            assert local(m1)["LocalNodeState"] == "locked"
            unlock(m1, lab.unlock_key)
        damage.check_second_manager(m1, lab.add("m2"))


def test_the_runbook_puts_back_a_log_that_the_engine_has_cut(lab_factory, playbook):
    blocks = code_blocks((DOCS / "runbooks/repair.md").read_text(), "console")
    (commands,) = (block for block in blocks if "FILE.wal.broken" in block)
    with lab_factory(1, 0) as lab:
        m1 = lab.hosts["m1"]
        (segment,) = damage.segments(state(m1))
        ask(m1, "POST", "/configs/create", {"Name": "early", "Data": base64.b64encode(b"x" * 20_000).decode()})
        offset = max(damage.entry_frames(segment), key=lambda frame: frame[1])[0]
        damage.write_snapshot(m1)
        create_config(m1, "late")
        engine_off(m1)
        damage.overwrite(segment, offset + 4096, bytes(4096))  # the engine takes a zeroed sector for a torn write
        damage.try_to_start(m1)
        wait_until(lambda: segment.stat().st_size == offset, timeout=30, what="the cut")

        m1.run("cd /var/lib/docker/swarm/raft/wal-v3-encrypted\n" + commands.replace("FILE", segment.stem))
        playbook(lab, "repair", args=CONFIRMED)

        assert config_names(m1) == {"early", "late"}


def test_damage_in_the_middle_needs_its_own_confirmation(lab_factory, playbook):
    with lab_factory(1, 0) as lab:
        m1 = lab.hosts["m1"]
        create_config(m1, "before")
        place = len(damage.entry_frames(damage.segments(state(m1))[-1]))
        for name in ("destroyed", "behind-1", "behind-2"):
            create_config(m1, name)
        playbook(lab, "backup")
        engine_off(m1)
        damage.garble_entry(m1, place)
        before = entries(state(m1))

        run = playbook(lab, "repair", args=CONFIRMED, check_rc=False)

        assert run.rc != 0 and "repair_allow_dropping_committed" in run.stdout
        assert re.findall(r"Lost: create config (\S+)", "\n".join(run.told("Plan the repair"))) == [
            "behind-1",
            "behind-2",
        ]
        assert f"-e swarm_archive={archives(m1)[0]} " in run.stdout
        assert entries(state(m1)) == before

        playbook(lab, "repair", args=[*CONFIRMED, "-e", "repair_allow_dropping_committed=true"])

        assert config_names(m1) == {"before"}


def test_what_cannot_be_repaired_is_left_alone_and_the_named_restore_works(lab_factory, playbook):
    with lab_factory(1, 0) as lab:
        m1 = lab.hosts["m1"]
        application = Application.deploy(m1)
        playbook(lab, "backup")
        engine_off(m1)
        (state(m1) / "certificates/swarm-node.key").write_bytes(b"")
        before = entries(state(m1))

        run = playbook(lab, "repair", args=CONFIRMED, check_rc=False)

        assert run.rc != 0 and entries(state(m1)) == before
        command = re.search(r"ansible-playbook -i .*? quorate\.swarm\.restore (.*?=true)", " ".join(run.stdout.split()))
        playbook(lab, "restore", args=[*command[1].split(), "-e", "restore_confirmed=true"])
        application.identity = with_new_tokens(application.identity)
        application.check()


def test_without_an_archive_a_new_swarm_is_created_as_advised(lab_factory, playbook):
    with lab_factory(1, 0) as lab:
        m1 = lab.hosts["m1"]
        m1.docker("volume", "create", "kept")
        engine_off(m1)
        (state(m1) / "certificates/swarm-node.key").write_bytes(b"")
        damage.try_to_start(m1)

        refused = playbook(lab, "repair", check_rc=False)

        m1.run(re.search(r"run '(docker [^']*)' on every node", refused.stdout)[1])
        playbook(lab, re.search(r"create a new swarm: ansible-playbook .*? quorate\.swarm\.(\w+)", refused.stdout)[1])
        assert len(ask(m1, "GET", "/nodes")) == 1 and "kept" in m1.docker("volume", "ls")


def test_a_worker_that_cannot_be_repaired_joins_again_as_advised(lab_factory, playbook):
    with lab_factory(1, 1) as lab:
        w1 = lab.hosts["w1"]
        application = Application.deploy(lab.hosts["m1"], w1)
        (state(w1) / "certificates/swarm-node.key").write_bytes(b"")

        advice = playbook(lab, "repair", check_rc=False).stdout.rpartition("Keep its tasks with their data")[2]

        playbook(lab, ad_hoc_plays(advice)[:1])
        w1.run(re.search(r"Then run '([^']*)' on w1", advice)[1])
        wait_until(lambda: nodes(lab.hosts["m1"])["w1"] == "down", timeout=90, what="w1 to be down")
        playbook(lab, re.search(r"join it again: ansible-playbook .*? quorate\.swarm\.(\w+)", advice)[1])
        application.check(new_nodes=("w1",))


def test_the_first_run_changes_nothing_and_a_third_finds_nothing(lab_factory, playbook):
    with lab_factory(1, 0, autolock=True) as lab:
        m1 = lab.hosts["m1"]
        Application.deploy(m1)
        engine_off(m1)
        damage.tear_tail(m1)
        (state(m1) / damage.CERTIFICATE).unlink()
        m1.run("systemctl start docker.socket")  # any request would now start the engine, which deletes the state
        before = entries(state(m1))

        without_key = playbook(lab, "repair", args=CONFIRMED, check_rc=False)
        first = playbook(lab, "repair", keys(lab), check_rc=False)

        assert without_key.rc != 0 and "swarm_unlock_keys" in without_key.stdout
        assert first.needs_confirmation
        assert any("The swarm is kept up to raft entry" in line for line in first.told("Plan the repair"))
        assert entries(state(m1)) == before
        playbook(lab, "repair", keys(lab), CONFIRMED)
        assert playbook(lab, "repair", keys(lab), CONFIRMED).recap["m1"]["changed"] == 0


@pytest.mark.parametrize(("second", "autolock"), [("worker", True), ("spare", False)])
def test_a_running_manager_is_rescued_without_a_restart(lab_factory, playbook, second, autolock):
    with lab_factory(1, int(second == "worker"), autolock) as lab:
        m1 = lab.hosts["m1"]
        application = Application.deploy(m1, m1, "--constraint", "node.role==manager")
        if second == "spare":
            lab.add("m2")
        damage.garble_entry(m1, 5)
        started = engine_started(m1)

        playbook(lab, "repair", args=CONFIRMED)

        assert engine_started(m1) == started
        application.check()
        assert len(nodes(m1)) == 2 and nodes(m1).get("w1", "ready") == "ready"
        engine_off(m1)
        damage.try_to_start(m1)
        wait_until(lambda: m1.api("GET", "/secrets")[0] == 200, timeout=90, what="the manager after a restart")
        assert [secret["Spec"]["Name"] for secret in m1.api("GET", "/secrets")[1]] == ["password"]


def test_a_running_manager_without_a_second_host_follows_the_runbook(lab_factory, playbook):
    with lab_factory(1, 0) as lab:
        m1 = lab.hosts["m1"]
        application = Application.deploy(m1)
        damage.garble_entry(m1, 5)
        started = engine_started(m1)

        refused = playbook(lab, "repair", args=CONFIRMED, check_rc=False)

        assert refused.rc != 0 and "Do not restart m1" in " ".join(refused.stdout.split())
        assert engine_started(m1) == started
        damage.write_snapshot(m1)
        shown = playbook(lab, "repair", check_rc=False)
        assert "would lose nothing" in " ".join(shown.stdout.split())
        engine_off(m1)
        assert "No change is lost" in playbook(lab, "repair", args=CONFIRMED).told("Plan the repair")
        application.check()


def test_a_working_engine_gets_its_files_back_without_a_restart(lab_factory, playbook):
    with lab_factory(1, 1, autolock=True) as lab:
        application = Application.deploy(lab.hosts["m1"], lab.hosts["w1"])
        started = {name: engine_started(host) for name, host in lab.hosts.items()}
        for host in lab.hosts.values():
            damage.remove_certificates(host)
            damage.empty_state_files(host)
            damage.inflate_task_database(host)

        playbook(lab, "repair", args=CONFIRMED)

        assert {name: engine_started(host) for name, host in lab.hosts.items()} == started
        lab.hosts["m1"].docker("node", "update", "--availability", "pause", "m1")
        for host in lab.hosts.values():
            engine_off(host)
            damage.try_to_start(host)
        application.check()


def test_a_disk_that_filled_up_loses_no_acknowledged_write(engine, playbook):
    with borrowed_lab(engine, disks=True) as lab:
        lab.up(1, 0)
        m1 = lab.hosts["m1"]
        application = Application.deploy(m1)
        m1.run(
            "mkdir /var/lib/docker/ballast; cd /var/lib/docker/ballast; "
            "for size in 8G 512M 32M 1M; do while fallocate -l $size $(mktemp -p .); do :; done; done"
        )
        acknowledged, data = set(), base64.b64encode(os.urandom(LARGE_CONFIG)).decode()
        with suppress(AssertionError, OSError):
            for number in range(200):
                ask(m1, "POST", "/configs/create", {"Name": f"large-{number}", "Data": data})
                acknowledged.add(f"large-{number}")
        assert 0 < len(acknowledged) < 200
        engine_off(m1)
        damage.try_to_start(m1)
        shutil.rmtree(m1.docker_directory / "ballast")
        assert m1.run("timeout 30 docker secret ls", check=False).returncode != 0

        playbook(lab, "repair", args=CONFIRMED)

        assert config_names(m1) >= acknowledged
        application.identity["configs"] = damage.identity(m1)["configs"]
        application.check()


def test_a_lost_rotation_brings_the_earlier_unlock_key_back(lab_factory, playbook):
    with lab_factory(1, 0, autolock=True) as lab:
        m1 = lab.hosts["m1"]
        application = Application.deploy(m1)
        place = len(damage.entry_frames(damage.segments(state(m1))[-1]))
        newer = m1.docker("swarm", "unlock-key", "--quiet", "--rotate").strip()
        m1.docker("node", "update", "--label-add", "padding=last", "m1")
        engine_off(m1)
        damage.garble_entry(m1, place)

        allowed = ["-e", "repair_allow_dropping_committed=true"]
        run = playbook(lab, "repair", {"swarm_unlock_keys": [newer]}, [*CONFIRMED, *allowed])

        assert any("the earlier unlock key" in line for line in run.told("Plan the repair"))
        engine_off(m1)
        engine_on(m1)
        unlock(m1, lab.unlock_key)
        application.identity = with_new_tokens(application.identity)
        application.check()


def test_a_damaged_manager_that_has_also_lost_its_listen_address(lab_factory, playbook):
    with lab_factory(1, 0, form_swarm=False) as lab:
        m1 = lab.hosts["m1"]
        gone = f"{m1.address.rpartition('.')[0]}.201"
        m1.run(f"ip address add {gone}/32 dev eth0; docker swarm init --advertise-addr {gone} --listen-addr {gone}")
        application = Application.deploy(m1)
        engine_off(m1)
        m1.run(f"ip address del {gone}/32 dev eth0")
        damage.garble_entry(m1, -1)

        for name in ("health", "repair"):
            said = " ".join(playbook(lab, name, check_rc=False).stdout.split())
            assert f"ip address add {gone} dev lo" in said
        m1.run(f"ip address add {gone} dev lo")
        playbook(lab, "repair", args=CONFIRMED)
        m1.run(f"ip address del {gone} dev lo")
        playbook(lab, "move_manager", args=["-e", "move_manager_confirmed=true"])

        application.check()
