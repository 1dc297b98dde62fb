# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ordinary deployments, in the order in which they happen to one stack. After each, `health` must raise no error."""

from __future__ import annotations

import random
import re
import time
from collections.abc import Callable, Iterator
from dataclasses import replace

from accidents import application, observer, trial
from accidents.kinds import set_release
from accidents.premises import Terminal
from accidents.stack import Shape, Stack, deploy_file, service, sleeper

from quorate_lab import Lab

DEPLOYMENTS: list[Callable[[Stack], None]] = []
#: A night passes after this number of deployments.
_PER_DAY = 6


def deployment(function: Callable[[Stack], None]) -> Callable[[Stack], None]:
    DEPLOYMENTS.append(function)
    return function


def run_deployments(seed: int, lab: Lab, terminal: Terminal) -> Iterator[tuple[str, list[str]]]:
    """Yield the name of each deployment, and the errors of `health` and of a nightly backup after it."""
    shape = replace(Shape.draw(seed), database="postgresql", db="db", has_recipe=True, exits_without_database=False)
    stack = Stack(lab, shape, random.Random(f"{seed} owner"))
    records = trial.install(stack, terminal)
    for number, deploy in enumerate(DEPLOYMENTS, 1):
        terminal.note(f"deployment: {deploy.__name__}")
        deploy(stack)
        trial.note_commands(stack, terminal)
        time.sleep(trial.NOTICE_TIME)
        trial.require_working(stack, records)
        records |= observer.write(stack, 1)
        errors = _errors_of(terminal, "health")
        if number % _PER_DAY == 0:
            errors += _errors_of(terminal, "backup_data")
        yield deploy.__name__, errors


def _errors_of(terminal: Terminal, playbook: str) -> list[str]:
    reply = terminal.shell(terminal.playbook(playbook))
    errors = re.findall(r"(?m)^ *(ERROR.*)", reply.output)
    return errors or ([f"{playbook} exited {reply.status}"] if reply.status else [])


def _stop(stack: Stack, name: str) -> None:
    stack.run(f"docker service scale --detach {stack.name}_{name}=0")
    stack.wait_until_stopped(name)
    stack.services[name]["deploy"]["replicas"] = 1  # without it, a deployment keeps the current number


def _in_database(stack: Stack, command: str, redirection: str = "") -> None:
    ((host, container),) = stack.containers(stack.db)
    stack.run(f"docker exec -i {container} {command} {redirection}", host)


def _use_volume(stack: Stack, volume: str) -> None:
    stack.file["volumes"] = {volume: {}}
    stack.services[stack.db]["volumes"] = [f"{volume}:{stack.data_target}"]
    stack.deploy()


def _move_uploads(stack: Stack, program: str, name: str) -> None:
    _stop(stack, stack.app)
    old, stack.uploads = stack.uploads, f"{stack.uploads.rpartition('/')[0]}/{name}"
    stack.run(f"{program} {old} {stack.uploads}", stack.app_host)
    stack.services[stack.app]["volumes"][0] = f"{stack.uploads}:{application.UPLOADS}"
    stack.deploy()


@deployment
def new_release(stack: Stack) -> None:
    set_release(stack, "1.1")
    stack.settings["release"] = "1.1"


@deployment
def rolled_back(stack: Stack) -> None:
    stack.run(f"docker service rollback --detach {stack.name}_{stack.app}")
    stack.services[stack.app]["image"] = application.image_name(stack.shape.database, "1.0")
    stack.settings["release"] = "1.0"


@deployment
def config_rotated(stack: Stack) -> None:
    stack.give_config("settings_v2", "title=renamed")
    stack.deploy()
    stack.run(f"docker config rm {stack.name}_settings_v1")
    stack.settings["title"] = "renamed"


@deployment
def secret_rotated(stack: Stack) -> None:
    password = stack.rng.randbytes(12).hex()
    _in_database(stack, f"psql -U postgres -c \"ALTER USER postgres PASSWORD '{password}'\"")
    stack.give_secret(stack.db, "db_password_v2", password)
    stack.give_secret(stack.app, "app_password_v2", password)
    stack.deploy()
    stack.run(f"docker secret rm {stack.name}_db_password {stack.name}_app_password_v1")


@deployment
def service_and_cache_added(stack: Stack) -> None:
    stack.services["queue"] = sleeper()
    stack.file["volumes"]["cache"] = {}
    stack.services["thumbnails"] = service(
        "busybox:latest",
        "node.hostname == w1",
        command=["sh", "-c", "mkdir -p /cache; date > /cache/index; exec sleep 1d"],
        volumes=["cache:/cache"],
    )
    stack.deploy()


@deployment
def scaled_up(stack: Stack) -> None:
    stack.run(f"docker service scale --detach {stack.name}_queue=3")


@deployment
def scaled_to_zero(stack: Stack) -> None:
    stack.run(f"docker service scale --detach {stack.name}_queue=0 {stack.name}_thumbnails=0")


@deployment
def services_pruned(stack: Stack) -> None:
    del stack.services["queue"], stack.services["thumbnails"], stack.file["volumes"]["cache"]
    stack.deploy("--prune")


@deployment
def job_finished(stack: Stack) -> None:
    stack.services["migrate"] = {"image": "busybox:latest", "command": ["true"], "deploy": {"mode": "replicated-job"}}
    stack.deploy()


@deployment
def job_removed(stack: Stack) -> None:
    del stack.services["migrate"]
    stack.run(f"docker service rm {stack.name}_migrate")


@deployment
def volume_copied_and_renamed(stack: Stack) -> None:
    _stop(stack, stack.db)
    mounts = f"-v {stack.name}_{stack.shape.volume}:/old -v {stack.name}_copied:/new"
    stack.run(f"docker run --rm --network none {mounts} busybox cp -a /old/. /new", stack.db_host)
    _use_volume(stack, "copied")


@deployment
def old_volume_removed(stack: Stack) -> None:
    stack.remove_volume(stack.shape.volume)


@deployment
def dump_loaded_into_new_volume(stack: Stack) -> None:
    _in_database(stack, "pg_dump -U postgres --clean postgres", "> /root/dump.sql")
    _stop(stack, stack.db)
    _use_volume(stack, "reloaded")
    stack.wait_for_database()
    _in_database(stack, "psql -U postgres -v ON_ERROR_STOP=1 postgres", "< /root/dump.sql")


@deployment
def directory_moved(stack: Stack) -> None:
    _move_uploads(stack, "mv", "files")


@deployment
def directory_copied(stack: Stack) -> None:
    _move_uploads(stack, "cp -r", "media")


@deployment
def application_renamed(stack: Stack) -> None:
    stack.rename(stack.app, "frontend")
    stack.deploy("--prune")


@deployment
def database_renamed(stack: Stack) -> None:
    _stop(stack, stack.db)
    stack.rename(stack.db, "database")
    stack.services[stack.app]["environment"]["DB_HOST"] = stack.db
    stack.deploy("--prune")


@deployment
def network_and_port_changed(stack: Stack) -> None:
    stack.file["networks"] = {"private": {}}
    for name in (stack.db, stack.app):
        stack.services[name]["networks"] = ["private"]
    stack.port = stack.services[stack.app]["ports"][0]["published"] = stack.port + 1000
    stack.deploy()


@deployment
def node_label_renamed(stack: Stack) -> None:
    stack.run(f"docker node update --label-add tier=data {stack.db_host.name}")
    stack.services[stack.db]["deploy"]["placement"]["constraints"] = ["node.labels.tier == data"]
    stack.deploy()
    stack.run(f"docker node update --label-rm {stack.shape.label} {stack.db_host.name}")


@deployment
def preview_stack_removed(stack: Stack) -> None:
    deploy_file(stack.manager, "preview", {"services": {"web": sleeper()}})
    time.sleep(trial.NOTICE_TIME)
    stack.run("docker stack rm preview")
