# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Something was changed by mistake: the log of a running manager tells what and when, and so does an archive.

From that, the swarm comes back as it was before the mistake, under the unlock key of that time.
"""

from __future__ import annotations

from conftest import LabFactory
from helpers.backup import create_service, traces
from helpers.runner import RunModule, RunPlaybook


def test_changes_are_listed_and_the_swarm_returns_to_before_one(
    lab_factory: LabFactory, module: RunModule, playbook: RunPlaybook
) -> None:
    lab = lab_factory(managers=1, workers=0, autolock=True)
    manager = lab.hosts["m1"]
    manager.run("printf hunter2 | docker secret create password -")
    create_service(manager, "web", "--secret", "password", "--env", "TOKEN=hunter2", "--label", "stage=test")
    manager.docker("service", "update", "--detach", "--env-add", "TOKEN=hunter3", "--replicas", "2", "web")
    manager.docker("service", "rm", "web")
    manager.docker("secret", "rm", "password")

    told = module(lab, "m1", "swarm_history", objects=["secret", "service"])
    assert [(event["action"], event["kind"], event["name"]) for event in told["events"]] == [
        ("create", "secrets", "password"),
        ("create", "services", "web"),
        ("update", "services", "web"),
        ("remove", "services", "web"),
        ("remove", "secrets", "password"),
    ]
    assert told["events"][2]["changes"] == {"env.TOKEN": ["(hidden)", "(hidden)"], "replicas": [1, 2]}
    assert "hunter" not in str(told)

    run = playbook(lab, "history", {"history_objects": ["service"], "history_since": "1h"})
    told_lines = [line.split() for line in run.told("Report the history")]
    assert [words[1:4] for words in told_lines if words[0][:2] == "20"] == [
        ["created", "service", "web"],
        ["changed", "service", "web"],
        ["REMOVED", "service", "web"],
    ]
    assert "  replicas: 1 -> 2\n" in run.stdout

    backup = module(lab, "m1", "swarm_backup", allow_control_plane_outage=True)
    archived = module(
        lab,
        "m1",
        "swarm_history",
        archive=backup["archive"],
        unlock_keys=[lab.unlock_key],
        objects=["secret", "service"],
        show_env=["TOKEN"],
    )
    assert [event["index"] for event in archived["events"]] == [event["index"] for event in told["events"]]
    assert archived["events"][2]["changes"]["env.TOKEN"] == ["hunter2", "hunter3"]

    manager.run(["docker", "secret", "create", "new", "-"], input="x")
    options = {"compared_with": backup["archive"], "unlock_keys": [lab.unlock_key], "objects": ["secret", "service"]}
    compared = module(lab, "m1", "swarm_history", **options)["events"]
    assert [(event["action"], event["name"], event["time"]) for event in compared] == [("create", "new", "")]
    after = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    there = {"swarm_archive_on": "m1", "swarm_unlock_keys": [lab.unlock_key], "history_objects": "secret,service"}
    for options in ({}, {"swarm_archive": after}):
        run = playbook(lab, "history", {**there, **options, "history_compared_with": backup["archive"]})
        head, *rows = run.told("Report the history")
        assert f"compared with {backup['archive']}" in head
        assert [row.split()[-3:] for row in rows] == [["what", "kind", "name"], ["created", "secret", "new"]]
    assert traces(manager) == []
    manager.docker("secret", "rm", "new")

    # The key is rotated meanwhile, and the archive made after that reaches back to before the service was removed.
    rotated = manager.docker("swarm", "unlock-key", "--rotate", "--quiet").strip()
    newer = module(lab, "m1", "swarm_backup", method="hot")["archive"]
    options = {"archive": newer, "at": "before service/web", "unlock_keys": [rotated]}
    (drill,) = module(lab, "m1", "swarm_backup_info", level="boot", **options)["archives"]
    assert drill["problem"] is None
    came_back = drill["boot"]["inventory"]
    assert [[entry["name"] for entry in came_back[kind]] for kind in ("services", "secrets")] == [["web"], ["password"]]
    manager.docker("swarm", "join-token", "--rotate", "worker")
    restored = module(lab, "m1", "swarm_restore", replace_state=True, rotate_join_tokens=False, **options)
    assert restored["difference"] == {}
    assert restored["revoked_join_tokens"] == ["worker"]
    assert manager.docker("service", "ls", "--format", "{{.Name}} {{.Replicas}}") == "web 2/2"
    assert manager.docker("swarm", "unlock-key", "--quiet").strip() == lab.unlock_key


def test_every_changed_field_is_listed_without_secrets(
    lab_factory: LabFactory, module: RunModule, playbook: RunPlaybook
) -> None:
    lab = lab_factory(managers=1, workers=0)
    manager = lab.hosts["m1"]
    manager.run("docker service create -d --no-resolve-image --name dns --replicas 0 -p 53:53 -p 53:53/udp busybox")
    updates = {
        "--publish-rm 53/tcp": "ports.53.published",
        "--generic-resource-add gpu=1": "reservations.generic.gpu.count",
        "--label-add caddy=a --label-add caddy.basicauth.me=hunter2": "labels.caddy",
        "--log-driver splunk --log-opt splunk-token=hunter2": "log_driver.options.splunk-token",
        "--mount-add src=v,dst=/v,volume-opt=o=password=hunter2": "mounts./v.volume.driver.options.o",
        "--health-cmd 'redis-cli -a hunter2 ping'": "healthcheck.test",
        "--args 'redis-server --requirepass hunter2'": "args",
    }
    for options in updates:
        manager.run(f"docker service update -d --no-resolve-image {options} dns")
    events = module(lab, "m1", "swarm_history", objects=["service"])["events"]
    for field, event in zip(updates.values(), events[1:], strict=True):
        assert field in event["changes"]
    assert "hunter2" not in playbook(lab, "history").stdout
    shown = playbook(lab, "history", args=["-e", "history_show_fields=args"])
    assert "args: set to redis-server --requirepass hunter2" in shown.stdout
