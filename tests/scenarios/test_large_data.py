# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data whose transfer takes long: its upload, its restore in place, and the loss of its swarm."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from helpers.backup import create_service, meanwhile
from helpers.data import Repository, failure_of, programs_of, replace_all_hosts, typed, wrapped

from quorate_lab.process import wait_until

pytestmark = pytest.mark.sequence
VOLUMES = "/var/lib/docker/volumes"
PLACES = {"archive": "w1", "photos": "w1", "media": "m1", "agent": "m1"}


@pytest.fixture(scope="module")
def lab(lab_factory):
    made = lab_factory(managers=1, workers=1, engine="28.5")
    m1 = made.host("m1")
    create_service(m1, "web")
    for name, host in PLACES.items():
        mode = "--mode=global" if name == "agent" else "--mode=replicated"
        create_service(m1, name, mode, f"--constraint=node.hostname=={host}", f"--mount=source={name},target=/data")
        megabytes = 200 if name == "photos" else 70
        source = "urandom" if name == "photos" else "zero"
        made.host(host).run(
            f"cd {VOLUMES}/{name}/_data; head -c {megabytes}M /dev/{source} > large; md5sum large > sum"
        )
    return made


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    return Repository(str(tmp_path_factory.mktemp("large") / "repository"))


def container_of(lab, name):
    return lab.host(PLACES[name]).docker("ps", "--quiet", f"--filter=name=^{name}", check=False)


def sees_its_data(lab, name):
    command = ["docker", "exec", "--workdir=/data", container_of(lab, name), "md5sum", "-c", "sum"]
    return lab.host(PLACES[name]).run(command, check=False).returncode == 0


def test_an_unfinished_upload_shows_its_progress_and_continues(lab, playbook, repository):
    slow = repository.variables(limit_upload=2048, keep_last=1)
    run = playbook(lab, "backup_data", slow, typed(backup_data_time_limit="95"), check_rc=False)
    assert "volume photos: the time limit of 95 s was reached" in failure_of(run)
    assert re.search(r"w1: storing volume photos: .* of 209.7 MB, .*/s, about .* left", run.stdout)
    playbook(lab, "backup_data", repository.variables(keep_last=1))
    (point,) = repository.points()
    assert point.is_complete and repository.manifest(point)["added"] < 190e6


def test_an_interrupted_restore_in_place_is_finished_and_then_undone(lab, playbook, repository):
    m1, site = lab.host("m1"), {**repository.variables(), "restore_data_confirmed": True}
    m1.run(f"echo damage 1<> {VOLUMES}/media/_data/large")
    request = typed(restore_data="service/media", restore_data_in_place="true")
    with wrapped(programs_of(m1), "restic", '[ "$1" != restore ] || exit 1'):
        assert "stay stopped" in failure_of(playbook(lab, "restore_data", site, request, check_rc=False))
    assert not container_of(lab, "media")
    cancelled = playbook(lab, "restore_data", site, typed(restore_data_cancel="true"), check_rc=False)
    assert "has to be finished or undone" in failure_of(cancelled)
    report = playbook(lab, "restore_data", site, request).stdout
    assert sees_its_data(lab, "media")
    undo = shlex.split(re.search(r"-e restore_data=\S+ -e restore_data_undo=\w+", report)[0])
    with wrapped(programs_of(m1), "restic", '[ "$1" != restore ] || exit 1'):
        assert playbook(lab, "restore_data", site, undo, check_rc=False).rc
    assert "gives up an unfinished undo" in playbook(lab, "restore_data", site, [*request, "--check"]).stdout
    health = playbook(lab, "health", check_rc=False).stdout
    playbook(
        lab, "restore_data", site, shlex.split(re.search(r"run it again: .*?(-e restore_data=.*?)\. Or", health)[1])
    )
    identifier = undo[-1].partition("=")[2]
    assert re.search(f"is kept too: .*{identifier}", playbook(lab, "remove_points", site).stdout)
    removal = playbook(lab, "remove_points", site, typed(remove_points_ids=identifier), check_rc=False)
    assert removal.needs_confirmation and f"from before the restore in place {identifier}" in removal.stdout
    assert m1.docker("exec", container_of(lab, "media"), "head", "-n1", "/data/large") == "damage"
    assert sorted(m1.docker("volume", "ls", "--quiet").split()) == ["agent", "media"]


def test_a_restore_in_place_that_can_be_neither_finished_nor_undone_is_given_up(lab, playbook, repository):
    m1, site = lab.host("m1"), {**repository.variables(), "restore_data_confirmed": True}
    if not Path(repository.location).exists():
        playbook(lab, "backup_data", site)
    request = typed(restore_data="service/media", restore_data_in_place="true")
    with wrapped(programs_of(m1), "restic", '[ "$1" != restore ] || { $real "$@"; exit 1; }'):
        failure = failure_of(playbook(lab, "restore_data", site, request, check_rc=False))
    assert "sum" in m1.run(["ls", re.search(r"files of volume media are in (\S+?)\.(\s|$)", failure)[1]]).stdout
    way_out = shlex.split(re.search(r"-e restore_data_cancel=true -e restore_data_give_up=true", failure)[0])
    with wrapped(programs_of(m1), "restic", "exit 1"):
        assert "PARTLY OVERWRITTEN" in playbook(lab, "restore_data", site, way_out).stdout
    assert sees_its_data(lab, "media")
    assert sorted(m1.docker("volume", "ls", "--quiet").split()) == ["agent", "media"]


def test_each_service_of_a_lost_swarm_starts_when_its_own_data_is_there(lab, playbook, repository):
    if not Path(repository.location).exists():
        playbook(lab, "backup_data", repository.variables())
    (point,) = repository.points()
    (held,) = [copy["snapshot"] for copy in repository.manifest(point)["copies"] if copy["source"] == "archive"]
    replace_all_hosts(lab, ["m1", "w1"])
    m1, w1 = lab.host("m1"), lab.host("w1")
    request = typed(
        swarm_recovery_point="latest",
        restore_move_address="true",
        restore_lost_managers="m1",
        restore_confirmed="true",
        restore_first="service/photos",
        swarm_allow_empty_volumes="true",
    )

    def restore(**options):
        return playbook(lab, "restore", repository.variables(), request, timeout=800, **options)

    hold = f'case "$*" in restore*{held}) until [ -e /run/go ]; do sleep 1; done; exit 1;; esac'
    with wrapped(programs_of(w1), "restic", hold), meanwhile(lambda: restore(check_rc=False)) as result:
        try:
            for name in ("agent", "media", "photos"):
                wait_until(lambda name=name: container_of(lab, name), timeout=400, what=name, interval=2)
                assert sees_its_data(lab, name)
            assert m1.docker("service", "ls", "--filter=name=web", "--format={{.Replicas}}") == "1/1"
        finally:
            w1.run("touch /run/go")
        assert "volume archive of archive was not restored" in failure_of(result())
    assert not w1.docker("ps", "--all", "--quiet", "--filter=name=^archive")
    restore()
    assert sees_its_data(lab, "archive")
    assert not m1.docker("service", "ls", "--quiet", "--filter=label=quorate.swarm.parked")
