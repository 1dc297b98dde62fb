# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Jobs and broken services beside a database, through restores and engine stops."""

from __future__ import annotations

import re
import time

import pytest
from helpers.markers import Site

DATA = "/var/lib/docker/volumes/data/_data"
ONE_SHOTS = {
    "seed": "--restart-condition=none",
    "migrate": "--restart-condition=on-failure",
    "import": "--mode=replicated-job",
}


def create(manager, name, script, *options, volume="data", where="node.hostname==w1"):
    common = (
        "--detach",
        "--init",
        "--no-resolve-image",
        f"--constraint={where}",
        f"--mount=source={volume},target=/data",
    )
    manager.docker("service", "create", f"--name={name}", *common, *options, "busybox:latest", "sh", "-c", script)


def lines(host, name):
    return host.docker(
        "run", "--rm", "--network=none", "--volume=data:/data", "busybox", "sh", "-c", f"cat /data/{name} || true"
    ).split()


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(1)


def leftovers(manager):
    names = manager.docker("service", "ls", "--quiet").split()
    labels = manager.docker("service", "inspect", "--format={{.Spec.Name}} {{.Spec.Labels}}", *names)
    return [line for line in labels.splitlines() if "quorate.swarm." in line]


def test_no_restore_runs_a_finished_job_or_waits_for_a_service_that_did_not_run(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site, manager, worker = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"], lab.hosts["w1"]
        worker_id = manager.docker("node", "inspect", "--format={{.ID}}", "w1")
        create(manager, "db", "trap 'exit 0' TERM; sleep 1d & wait", "--restart-condition=on-failure")
        create(manager, "export", "echo ran >>/data/exports", "--restart-delay=24h")
        create(manager, "broken", "exit 1", "--restart-delay=20s")
        for name, option in ONE_SHOTS.items():
            where = f"node.id=={worker_id}" if name == "migrate" else "node.hostname==w1"
            create(manager, name, f"echo {name} >>/data/runs", option, where=where)
        wait_until(lambda: len(lines(worker, "runs")) == 3 and lines(worker, "exports"))
        runs = lines(worker, "runs")
        site.run("backup_data", "swarm_data_select=all")

        worker.run(f"echo damage >{DATA}/runs")
        restored = site.run("restore_data", "restore_data=service/db", "restore_data_confirmed=true")
        assert "swarm_rerun_jobs=seed" in restored.stdout
        wait_until(lambda: len(lines(worker, "exports")) >= 2)
        assert (lines(worker, "runs"), leftovers(manager)) == (runs, [])

        addresses = manager.address, worker.address
        lab.rm("m1")
        lab.rm("w1")
        manager, worker = lab.add("m1", address=addresses[0]), lab.add("w8", address=addresses[1])
        run = site.run("restore", "swarm_recovery_point=latest", "restore_nodes=w1=w8", "restore_confirmed=true")
        assert worker.docker("ps", "--quiet", "--filter=name=db.1")
        assert [name for name in ONE_SHOTS if f"service_purpose_unclear ({name})" in run.stdout] == ["migrate"]
        # Like a change of leader, this makes Swarm compare the ended task with its service.
        manager.docker("service", "update", "--detach", "--no-resolve-image", "--label-add=seen=yes", "seed")
        time.sleep(10)
        assert (lines(worker, "runs"), lines(worker, "exports"), leftovers(manager)) == (runs, ["ran"], [])


def test_a_drain_and_an_engine_stop_wait_only_for_what_ran(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site, manager, worker = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"], lab.hosts["w1"]
        create(manager, "db", "trap 'exit 0' TERM; sleep 1d & wait", "--restart-condition=on-failure")
        create(manager, "seed", "echo seed >>/data/runs", "--restart-condition=none")
        create(manager, "export", "echo ran >>/data/exports", "--restart-delay=24h")
        create(manager, "broken", "exit 1", "--restart-delay=20s", volume="other", where="node.platform.os==linux")
        wait_until(lambda: lines(worker, "runs") and lines(worker, "exports"))

        tasks = tmp_path / "restart.yml"
        tasks.write_text("- ansible.builtin.command: systemctl restart docker.service\n")
        site.run(
            "maintain",
            f"maintain_tasks={tasks}",
            "maintain_allow_outage=true",
            "swarm_accepted_findings=service_below_replicas:broken",
            "maintain_confirmed=true",
        )

        assert worker.docker("ps", "--quiet", "--filter=name=db.1")
        assert (lines(worker, "runs"), leftovers(manager)) == (["seed"], [])


def test_a_drain_lets_labelled_jobs_finish_and_never_repeats_them(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]
        tasks = tmp_path / "patch.yml"
        tasks.write_text("- ansible.builtin.ping:\n")
        maintain = ("maintain", f"maintain_tasks={tasks}", "maintain_allow_outage=true", "maintain_confirmed=true")

        def start_on_manager(name, label, script):
            manager.docker("node", "update", "--availability=pause", "w1")
            options = (f"--label={label}=true", "--restart-condition=none")
            create(manager, name, script, *options, where="node.platform.os==linux")
            wait_until(lambda: states(name) == ["Running"])
            manager.docker("node", "update", "--availability=active", "w1")

        def states(name):
            listed = manager.docker("service", "ps", "--format={{.CurrentState}}", name)
            return [line.split()[0] for line in listed.splitlines()]

        until_released = "until test -e /data/go; do sleep 1; done"
        start_on_manager("cron", "swarm.cronjob.enable", until_released)
        start_on_manager("migrate", "quorate.swarm.job", until_released)
        refused = site.run("drain_managers", "swarm_disposable_volumes=data", "swarm_wait_timeout=10", check_rc=False)
        assert refused.rc != 0 and "the job cron, migrate is still running" in refused.stdout
        assert states("cron") == states("migrate") == ["Running"]

        start_on_manager("endless", "quorate.swarm.job", "sleep 1d")
        when_paused = f"until docker node ls | grep -q Pause; do sleep 1; done; sleep 7; touch {DATA}/go"
        manager.run(f"systemd-run sh -c '{when_paused}'")
        done = site.run(*maintain, "maintain_pause_after=1")
        assert (states("cron"), states("migrate"), states("endless")) == (["Complete"], ["Complete"], ["Shutdown"])
        assert "WARNING service_below_replicas (endless)" in done.stdout
        assert "quorate.swarm.hold" not in "".join(leftovers(manager))


@pytest.mark.parametrize("has_stopped", [False, True], ids=["running", "stopped"])
def test_a_restore_from_before_a_move_keeps_the_moved_data(lab_factory, playbook, tmp_path, has_stopped):
    with lab_factory(1, 2) as lab:
        site, manager, target = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"], lab.hosts["w2"]
        create(manager, "db", "test -e /data/rows || echo monday >/data/rows; sleep 1d")
        wait_until(lambda: lines(lab.hosts["w1"], "rows"))
        site.run("backup_data", "swarm_data_select=all")
        site.run("move_data", "move_data=service/db", "move_data_target=w2", "move_data_confirmed=true")
        target.run(f"echo tuesday >>{DATA}/rows")
        address = manager.address
        lab.rm("m1")
        if has_stopped:
            target.docker("rm", "--force", *target.docker("ps", "--all", "--quiet").split())
        manager = lab.add("m1", address=address)

        restored = site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")

        assert "node.hostname==w2 instead of node.hostname==w1" in restored.stdout
        container = target.docker("ps", "--quiet", "--filter=name=db.1")
        assert target.docker("exec", container, "cat", "/data/rows").split() == ["monday", "tuesday"]
        assert leftovers(manager) == []


def test_a_stack_comes_back_without_its_finished_job(lab_factory, playbook, tmp_path):
    with lab_factory(1, 0) as lab:
        site, manager = Site(lab, playbook, tmp_path / "points"), lab.hosts["m1"]
        for name, script, option in (
            ("db", "sleep 1d", "--restart-condition=on-failure"),
            ("seed", "echo seed >>/data/runs", "--restart-condition=none"),
            ("export", "true", "--restart-delay=24h"),
            ("broken", "exit 1", "--restart-delay=29s"),
        ):
            create(manager, name, script, option, "--label=com.docker.stack.namespace=shop", where="node.hostname==m1")

        def states():
            listed = manager.docker("stack", "ps", "--format={{.CurrentState}}", "shop")
            return [line.split()[0] for line in listed.splitlines()]

        wait_until(
            lambda: (
                sorted(each for each in states() if each != "Failed")
                == ["Complete", "Complete", "Ready", "Ready", "Running"]
            )
        )
        manager.docker("stack", "rm", "shop")

        site.run("bring_back", "bring_back=stack/shop", "bring_back_confirmed=true")

        assert sorted(manager.docker("service", "ls", "--format={{.Name}}").split()) == ["broken", "db", "export"]
        assert lines(manager, "runs") == ["seed"]


def test_a_restore_starts_exited_servers_and_restarts_clients_that_gave_up(lab_factory, playbook, tmp_path):
    with lab_factory(1, 1) as lab:
        site = Site(lab, playbook, tmp_path / "points")
        manager = lab.hosts["m1"]
        on_failure = "--restart-condition=on-failure"
        on_manager = "node.role==manager"

        def stateless(name, script, *options):
            common = ("--detach", "--init", "--no-resolve-image", "--network=host", on_failure)
            options += (f"--constraint={on_manager}",)
            manager.docker("service", "create", f"--name={name}", *common, *options, "busybox", "sh", "-c", script)

        def running(host):
            return sorted(host.docker("ps", '--format={{.Label "com.docker.swarm.service.name"}}').split())

        # More than the restore loads before the swarm, and an import that lasts until the worker has joined.
        create(
            manager,
            "db",
            "test -e /data/ok || { head -c 70000000 /dev/zero >/data/rows; touch /data/ok; }; httpd -f -p 8080 -h /data",
            "--network=host",
            "--label=quorate.swarm.backup.dump=tar -C /data -c .",
            "--label=quorate.swarm.backup.restore=tar -C /data -x; sleep 60",
            volume="rows",
            where=on_manager,
        )
        wait_until(lambda: "ok" in manager.run("ls /var/lib/docker/volumes/rows/_data || true").stdout)
        server = "trap 'exit 0' TERM; sleep 1d & wait"
        # It gives up slowly: a task that ends before the restore has seen it running is started once more.
        client = f"if timeout 3 wget -qO- http://{manager.address}:8080/ok; then {server}; fi; sleep 5; exit"
        stateless("api", f"{client} 0", "--replicas=2")
        stateless("web", f"{client} 1", "--restart-max-attempts=1", "--restart-delay=1s")
        stateless("agent", server, "--mode=global", "--label=quorate.swarm.job=false")
        manager.docker("node", "update", "--availability=pause", "m1")
        anywhere = "node.platform.os==linux"
        create(manager, "app", f"echo run >>/data/app; {client} 0", on_failure, "--network=host", where=anywhere)
        create(manager, "cache", server, on_failure, "--label=quorate.swarm.job=false", volume="cache", where=anywhere)
        create(manager, "migrate", "echo run >>/data/migrate", on_failure)
        worker = lab.hosts["w1"]
        # It runs its image's default command on a volume, as a database does.
        worker.docker(
            "commit", worker.docker("create", "busybox", "sh", "-c", "echo run >>/data/seed").strip(), "seed:1"
        )
        pin = f"--constraint=node.id=={worker.docker('info', '--format={{.Swarm.NodeID}}').strip()}"
        mount = "--mount=source=data,target=/data"
        manager.docker("service", "create", "--name=seed", "-d", "--no-resolve-image", on_failure, pin, mount, "seed:1")
        wait_until(lambda: running(worker) == ["app", "cache"] and lines(worker, "migrate") and lines(worker, "seed"))
        manager.docker("node", "update", "--availability=active", "m1")
        wait_until(lambda: running(manager) == ["agent", "api", "api", "db", "web"])
        for host, name in ((manager, "agent"), (worker, "cache")):
            host.docker("stop", host.docker("ps", "--quiet", f"--filter=name={name}"))
            wait_until(lambda name=name: "Complete" in manager.docker("service", "ps", name))
        site.run("backup_data", "swarm_data_select=all")
        addresses = {name: lab.hosts[name].address for name in ("m1", "w1")}
        for name in addresses:
            lab.rm(name)
        manager = lab.add("m1", address=addresses["m1"])
        worker = lab.add("w1", address=addresses["w1"])

        restored = site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")

        assert "given up during the restore: api, app, web" in restored.stdout
        assert "cache had exited with status 0, and will be started again" in restored.stdout
        assert "seed had exited with status 0, and will not be started" in restored.stdout
        assert "8 services checked" in restored.stdout
        assert set(re.findall(r"(?:WARNING|FAILED) (\w+_\w+) \((.+?)\)", restored.stdout)) == {
            ("service_below_replicas", "seed"),
            ("service_purpose_unclear", "migrate"),
        }
        assert "--force seed" in restored.stdout and lines(worker, "seed") == ["run"]
        assert (running(manager), running(worker)) == (["agent", "api", "api", "db", "web"], ["app", "cache"])
        assert (lines(worker, "app"), lines(worker, "migrate")) == (["run"] * 3, ["run"])
        assert not [line for line in leftovers(manager) if "parked" in line or "placing" in line]

        worker.docker("stop", worker.docker("ps", "--quiet", "--filter=name=app"))
        wait_until(lambda: "Complete" in manager.docker("service", "ps", "app"))
        again = site.run("restore", "swarm_recovery_point=latest", "restore_confirmed=true")

        assert "WARNING service_below_replicas (app)" in again.stdout
        assert running(worker) == ["cache"]
