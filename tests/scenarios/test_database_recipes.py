# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The stack files in docs/examples/data, run with plain docker commands as the data backup would run them."""

from __future__ import annotations

import json
import shlex
import time

import pytest
import yaml
from helpers import databases
from helpers.databases import LABEL, Writer

from quorate_lab.databases import DATABASES


@pytest.fixture(scope="module")
def host(lab_factory):
    manager = lab_factory(managers=1, workers=0).hosts["m1"]
    manager.docker("node", "update", "--label-add=db=true", "m1")
    manager.run(["docker", "secret", "create", "db_password", "-"], input=databases.PASSWORD)
    return manager


def deploy_stack(host, kind):
    stack = yaml.safe_load((databases.RECIPES / f"{kind}.yml").read_text())
    databases.load([host], kind)
    stack["services"]["db"]["image"] = DATABASES[kind].image
    if kind == "postgresql":  # the check must work without a role named postgres
        stack["services"]["db"]["environment"]["POSTGRES_USER"] = "shop"
    host.run(["docker", "stack", "deploy", "--resolve-image=never", "-c", "-", kind], input=json.dumps(stack))
    return databases.Service(host.lab, f"{kind}_db", kind)


def script(kind, name):
    return shlex.quote("set -e\n" + databases.recipe_labels(kind)[f"{LABEL}.{name}"])


def run_once(host, kind, name, directory, stdin="/dev/null"):
    database = DATABASES[kind]
    options = f"--rm -i --network=none --entrypoint=sh --volume={directory}:{database.directory}"
    return host.run(f"docker run {options} {database.image} -c {script(kind, name)} < {stdin}", check=False)


def assert_succeeded(result):
    assert result.returncode == 0, result.stdout + result.stderr


@pytest.mark.parametrize("kind", DATABASES)
def test_recipe(host, kind):
    service = deploy_stack(host, kind)
    container = service.container()
    deployed = json.loads(host.docker("service", "inspect", "--format={{json .Spec.Labels}}", service.name))
    assert databases.recipe_labels(kind).items() <= deployed.items()
    container.fill(5)
    [(dummy, identity)] = service.empty_starts()
    volume, work = f"/var/lib/docker/volumes/{kind}_data/_data", f"/var/lib/docker/{kind}"
    host.run(f"mkdir -p {work}/restored {work}/empty")
    host.run(f"chown --reference={volume} {work}/* && chmod --reference={volume} {work}/*")

    with Writer(container) as writer:
        before_dump = writer.wait_for_commits(10)
        host.run(f"docker exec {container.id} sh -c {script(kind, 'dump')} > {work}/dump")
        before_pause, paused_at = writer.wait_for_commits(10), time.time()
        host.run(f"docker pause {container.id} && cp -a {volume} {work}/paused && sleep 1")
        host.docker("unpause", container.id)
        last = writer.wait_for_commits(10)
    assert writer.stall(since=paused_at) >= 1
    assert before_pause <= writer.last_before(paused_at) < last
    assert container.assert_sound(last).identity == identity

    assert_succeeded(run_once(host, kind, "restore", f"{work}/restored", stdin=f"{work}/dump"))
    for copy in ("restored", "paused"):
        host.run(f"cp -a {work}/{copy} {work}/{copy}-scratch")
        assert_succeeded(run_once(host, kind, "check", f"{work}/{copy}-scratch"))

    # The service itself, on the restored files: its client logs in over TCP with the password.
    host.docker("service", "scale", "--detach", f"{service.name}=0")
    service.wait(tasks=0)
    host.run(f"rm -r {volume} && cp -a {work}/restored {volume}")
    host.docker("service", "scale", "--detach", f"{service.name}=1")
    content = service.container().assert_sound(before_dump)
    assert (content.identity, content.filler_rows) == (identity, 5 * 1024)
    assert content.commits < before_pause
    host.docker("stack", "rm", kind)
    if kind != "postgresql":  # assert_sound_copy logs in as postgres
        paused = databases.assert_sound_copy(host, kind, host.docker_directory / kind / "paused", before_pause)
        assert paused.identity == identity

    # Damage a copy that has been recovered, or the log would repair it.
    pattern = {"sqlite": "app.db", "postgresql": "base/*/*", "mariadb": "app/filler.ibd"}[kind]
    table = max((host.docker_directory / kind / "restored").glob(pattern), key=lambda file: file.stat().st_size)
    relative = table.relative_to(host.docker_directory / kind / "restored")
    with (host.docker_directory / kind / "paused-scratch" / relative).open("r+b") as file:
        file.seek(2 * 1024 * 1024)
        file.write(b"\x55" * 65536)
    damaged = run_once(host, kind, "check", f"{work}/paused-scratch")
    assert damaged.returncode != 0
    symptom = {"sqlite": "in database main", "postgresql": "checksum verification failed", "mariadb": "Corrupt"}[kind]
    assert symptom in damaged.stdout + damaged.stderr
    assert run_once(host, kind, "check", f"{work}/empty").returncode != 0
