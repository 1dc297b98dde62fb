# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Services that are deployed while the restore of their swarm has not yet brought their large data."""

from __future__ import annotations

import re

import pytest
from helpers.backup import ask, create_service
from helpers.data import Repository, failure_of, programs_of, replace_all_hosts, typed, wrapped

from quorate_lab.process import wait_until

pytestmark = pytest.mark.timeout(2400)
VOLUMES = "/var/lib/docker/volumes"
#: The data of each service on w1. A deployment finds the first guarded, and gets round the guard of the next two.
PATHS = {
    "guarded": f"{VOLUMES}/guarded/_data",
    "bound": "/srv/bound",
    "strayed": f"{VOLUMES}/strayed/_data",
    "waived": f"{VOLUMES}/waived/_data",
}


def container_of(host, name):
    return host.docker("ps", "--quiet", f"--filter=name=^{name}", check=False)


def deploy(m1, name):
    """Replace the spec with one that is not parked, as docker stack deploy does. The task writes to its data."""
    spec = ask(m1, "GET", f"/services/{name}")
    own = spec["PreviousSpec"]
    own["TaskTemplate"]["ContainerSpec"]["Args"] = ["sh", "-c", "ls /data/sum || touch /data/stray; sleep 1000000"]
    own["TaskTemplate"]["Placement"] = {}
    ask(m1, "POST", f"/services/{name}/update?version={spec['Version']['Index']}", own)


def test_a_rerun_brings_deployed_services_to_their_data(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=1, workers=1)
    repository = Repository(str(tmp_path / "repository"))
    m1, w1 = lab.host("m1"), lab.host("w1")
    m1.docker("node", "update", "--availability=pause", "m1")
    w1.run("mkdir -p /srv/bound")
    for name, path in PATHS.items():
        source = f"type=bind,source={path}" if name == "bound" else f"source={name}"
        create_service(m1, name, f"--mount={source},target=/data")
        w1.run(f"cd {path}; head -c 70M /dev/zero > large; md5sum large > sum")
    playbook(lab, "backup_data", repository.variables())

    replace_all_hosts(lab, ["m1", "w1"])
    m1, w1 = lab.host("m1"), lab.host("w1")
    w1.run("mkdir -p /srv/bound")
    request = typed(
        swarm_recovery_point="latest", restore_move_address="true", restore_lost_managers="m1", restore_confirmed="true"
    )

    def restore(*choices, **options):
        return playbook(lab, "restore", repository.variables(), [*request, *choices], timeout=1000, **options)

    with wrapped(programs_of(w1), "restic", '[ "$1" != restore ] || exit 1'):
        failed = restore(check_rc=False)
    assert "Do not deploy" in failed.stdout and "restore_data_cancel=true" in failure_of(failed)
    assert "restore_data=volume/guarded,volume/strayed,volume/waived" in playbook(lab, "health", check_rc=False).stdout

    playbook(lab, "bring_nodes_back", args=typed(swarm_disposable_volumes="waived"))
    wait_until(lambda: container_of(w1, "waived"), timeout=180, what="the service whose volume may be empty")
    w1.docker("exec", container_of(w1, "waived"), "touch", "/data/wanted")

    m1.docker("node", "update", "--availability=active", "m1")
    m1.docker("node", "update", "--availability=pause", "w1")
    deploy(m1, "strayed")
    wait_until(lambda: container_of(m1, "strayed"), timeout=180, what="the task on the other node")
    m1.docker("node", "update", "--availability=pause", "m1")
    m1.docker("node", "update", "--availability=active", "w1")
    deploy(m1, "bound")
    deploy(m1, "guarded")
    wait_until(lambda: container_of(w1, "bound"), timeout=180, what="the task on the empty bind mount")
    wait_until(
        lambda: "no such file or directory" in m1.docker("service", "ps", "--no-trunc", "guarded"),
        timeout=180,
        what="the failure of the task on the guarded volume",
    )
    assert not container_of(w1, "guarded")

    with wrapped(programs_of(w1), "restic", '[ "$1" != restore ] || echo >> /run/downloads'):
        report = restore(*typed(swarm_data_keep_content="volume/waived")).stdout
    assert w1.run("wc -l < /run/downloads").stdout.strip() == "3"
    for name in ("guarded", "bound", "strayed"):
        w1.docker("exec", "--workdir=/data", container_of(w1, name), "md5sum", "-c", "sum")
        assert w1.run(f"ls {PATHS[name]}").stdout.split() == ["large", "sum"]
    aside = re.search(r"/srv/bound\.before-restore-\w+", report)[0]
    assert w1.run(f"ls {aside} {PATHS['waived']} | grep -v :").stdout.split() == ["stray", "wanted"]
    assert "strayed.1 ran on m1" in report and m1.run(f"ls {PATHS['strayed']}").stdout.split() == ["stray"]
    for label in ("parked", "restoring"):
        assert not m1.docker("service", "ls", "--quiet", f"--filter=label=quorate.swarm.{label}")


def test_a_host_joins_with_the_restored_directory_that_a_new_service_waits_for(lab_factory, playbook, tmp_path):
    lab = lab_factory(managers=1, workers=1)
    repository = Repository(str(tmp_path / "repository")).variables()
    placed = ("--constraint=node.hostname==w1", "--mount=type=bind,source=/srv/site,target=/data")
    lab.host("w1").run("mkdir -p /srv/site; echo hello > /srv/site/page")
    create_service(lab.host("m1"), "site", *placed)
    playbook(lab, "backup_data", repository)

    replace_all_hosts(lab, ["m1", "w1"])
    m1, w1 = lab.host("m1"), lab.host("w1")
    request = typed(
        swarm_recovery_point="latest", restore_move_address="true", restore_lost_managers="m1", restore_confirmed="true"
    )
    playbook(lab, "restore", repository, [*request, *typed(restore_join="false")], check_rc=False)
    assert ask(w1, "GET", "/info")["Swarm"]["LocalNodeState"] == "inactive"
    creation = ("service", "create", "--detach", "--no-resolve-image", "--name=editor")
    m1.docker(*creation, *placed, "busybox:latest", "sleep", "1000000")

    playbook(lab, "restore", repository, request)
    for name in ("site", "editor"):
        assert w1.docker("exec", container_of(w1, name), "cat", "/data/page") == "hello"
