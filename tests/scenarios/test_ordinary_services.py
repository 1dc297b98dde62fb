# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups and health beside services that rightly do not run, and beside one that should."""

from __future__ import annotations

import re

from helpers.markers import Site

SERVICES = """
set -e
create() { docker service create -qd --no-resolve-image --name "$@"; }
mkdir -p /var/lib/docker/volumes/lost+found
systemctl restart docker
until docker node ls; do sleep 1; done
docker volume create --label quorate.swarm.volume=set-aside undone
here=--constraint=node.role==manager
create undo $here --mount source=undone,target=/data busybox:latest sh -c 'date >/data/rows; sleep 1d'
create wiki --replicas 0 --mount type=bind,source=/srv/wiki,target=/data busybox:latest sleep 1d
create trial --constraint node.labels.trial==true --mount source=trial,target=/data busybox:latest sleep 1d
create seed $here --restart-condition none --mount source=undone,target=/data busybox:latest true
create export $here --restart-delay 24h busybox:latest true
create db $here --restart-condition on-failure --label quorate.swarm.job=false busybox:latest true
create unclear $here --restart-condition on-failure --mount source=own,target=/data busybox:latest true
create agent $here --mode global --restart-condition none busybox:latest false
for name in seed export db unclear agent; do
    timeout 90 sh -c "until docker service ps $name | grep -qE 'Complete|Failed'; do sleep 1; done"
done
"""


def test_only_what_should_run_or_exist_raises_an_alarm(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        lab.hosts["w1"].run("mkdir /srv/wiki; date >/srv/wiki/page")
        lab.hosts["m1"].run(SERVICES, timeout=300)

        stored = site.run("backup_data").stdout.partition("complete recovery point")[2]
        assert "bind mount /srv/wiki of w1" in stored and "volume undone of m1" in stored
        assert "lost+found" not in stored

        health = site.run("health", "swarm_accepted_findings=service_below_replicas:trial", check_rc=False)
        findings = set(re.findall(r"(service_below_replicas|service_purpose_unclear) \((\w+)\)", health.stdout))
        below = {("service_below_replicas", name) for name in ("db", "agent")}
        assert findings == {*below, ("service_purpose_unclear", "unclear")}
