# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore from Engine 26.1 on a host with the defaults of Engine 29 prints the settings that bring the old ones back.

Engine 28.5 imitates those defaults, unless $QUORATE_ENGINE is the path of a dockerd.
"""

from __future__ import annotations

import json
import re

from helpers.data import Repository

from quorate_lab.process import wait_until

CREATE = "docker service create --detach --no-resolve-image --stop-signal=KILL"
SETTINGS = {
    "labels": ["disk=ssd"],
    "log-opts": {"max-size": "5m"},
    "proxies": {"https-proxy": "http://user:kept-from-everybody@127.0.0.1:9"},
}


def configure(host, settings=(), unit_line=""):
    present = json.loads(host.run("cat /etc/docker/daemon.json || echo {}").stdout)
    host.run("mkdir -p /etc/docker /etc/systemd/system/docker.service.d")
    host.run("cat >/etc/docker/daemon.json", input=json.dumps(present | dict(settings)))
    host.run("cat >>/etc/systemd/system/docker.service.d/api.conf", input=f"[Service]\n{unit_line}\n")
    host.run("systemctl daemon-reload && systemctl reset-failed && systemctl restart docker")


def inside(host, service, script):
    query = ("ps", "--quiet", f"--filter=name={service}.1")
    wait_until(lambda: bool(host.docker(*query)), timeout=60, what=service)
    return host.docker("exec", host.docker(*query), "sh", "-ec", script)


def serves_old_clients(host):
    return host.api("GET", "/v1.24/version")[0] == 200


def test_the_printed_lines_bring_the_old_defaults_back(lab_factory, playbook, engine, tmp_path):
    repository = Repository(str(tmp_path / "data"))
    variables = repository.variables()
    with lab_factory(managers=1, workers=0, engine="26.1") as lab:
        old = lab.host("m1")
        configure(old, SETTINGS)
        old.run(f"""set -e
            {CREATE} --name proxy --ulimit nofile=4096 --mount type=bind,src=/var/run/docker.sock,dst=/sock,ro busybox sleep 1d
            {CREATE} --name db --constraint engine.labels.disk==ssd --mount src=db,dst=/data busybox sleep 1d""")
        files_before = int(inside(old, "db", "echo row >/data/table; ulimit -n"))
        assert inside(old, "proxy", "ulimit -n") == "4096"
        assert serves_old_clients(old)
        playbook(lab, "backup_data", variables)
        assert "kept-from-everybody" not in json.dumps(repository.manifest(repository.points()[0]))

        lab.rm("m1")
        is_real = engine.startswith("/")
        new = lab.add("m1", address=old.address, engine=engine if is_real else "28.5+containerd")
        if not is_real:
            configure(new, unit_line="Environment=DOCKER_MIN_API_VERSION=1.40")
        assert not serves_old_clients(new)
        files_now = new.docker("run", "--rm", "busybox", "sh", "-c", "ulimit -n")
        latest = {**variables, "swarm_recovery_point": "latest"}
        planned = playbook(lab, "restore", latest, check_rc=False)
        assert planned.needs_confirmation
        plan = "\n".join(planned.told("Check whether there is anything to restore"))
        assert re.search(r"m1: Docker Engine 26\.1.* image store classic -> containerd", plan)
        assert re.search(r"refuses API versions below 1\.4.* may affect proxy\.", plan)
        assert f"open files falls from {files_before} to {files_now}. This may affect db." in plan
        assert "lacks disk=ssd in labels. This may affect db." in plan

        settings = json.loads("{" + ",".join(re.findall(r'restart the engine: (".*)', plan)) + "}")
        assert settings["log-opts"] == SETTINGS["log-opts"]
        configure(new, settings, "".join(re.findall(r"Environment=\S+", plan)))
        restored = playbook(lab, "restore", {**latest, "restore_confirmed": True})
        assert "This may affect" not in restored.stdout
        assert serves_old_clients(new)
        assert int(inside(new, "db", "ulimit -n")) >= min(files_before, 524288)
        assert inside(new, "db", "cat /data/table") == "row"
        playbook(lab, "backup_data", variables)
