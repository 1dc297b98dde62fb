# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The kinds of accidents. Each is a function that does to a stack what its owner did."""

from __future__ import annotations

import enum
import random
from collections.abc import Callable
from dataclasses import dataclass, replace

from accidents import application
from accidents.stack import Shape, Stack, sleeper


class Turn(enum.IntEnum):
    """When an accident can happen in a pair."""

    #: It leaves all services in place, so another accident can follow.
    ANY = enum.auto()
    LAST = enum.auto()
    #: It happens to the worker, which then runs the whole stack.
    ALONE = enum.auto()


@dataclass(frozen=True)
class Accident:
    happen: Callable[[Stack], None]
    turn: Turn
    #: Two accidents of a pair never touch the same thing, because the second could undo the first.
    touches: str

    @property
    def name(self) -> str:
        return self.happen.__name__


KINDS: dict[str, Accident] = {}


def kind(touches: str, turn: Turn = Turn.ANY) -> Callable[[Callable[[Stack], None]], Accident]:
    def register(happen: Callable[[Stack], None]) -> Accident:
        return KINDS.setdefault(happen.__name__, Accident(happen, turn, touches))

    return register


@dataclass(frozen=True)
class Case:
    """All that a seed has chosen."""

    seed: int
    shape: Shape
    accidents: tuple[Accident, ...]
    #: Whether a good release was deployed between the backup and the accident.
    has_later_release: bool

    @classmethod
    def draw(cls, seed: int) -> Case:
        """Consecutive seeds take the kinds in turn. A third of them add another one."""
        rng = random.Random(f"{seed} case")
        first = list(KINDS.values())[(seed - 1) % len(KINDS)]
        shape, accidents = Shape.draw(seed), [first]
        if first.turn is Turn.ALONE:
            shape = replace(shape, db_host="w1", app_host="w1")
        elif rng.random() < 1 / 3:
            turns = (Turn.ANY, Turn.LAST) if first.turn is Turn.ANY else (Turn.ANY,)
            others = [other for other in KINDS.values() if other.turn in turns and other.touches != first.touches]
            accidents.append(rng.choice(others))
        return cls(seed, shape, tuple(sorted(accidents, key=lambda accident: accident.turn)), rng.random() < 0.25)

    def __str__(self) -> str:
        return " + ".join(accident.name for accident in self.accidents)


def _either(stack: Stack) -> str:
    return stack.rng.choice((stack.db, stack.app))


def set_release(stack: Stack, release: str) -> None:
    image = stack.services[stack.app]["image"] = application.image_name(stack.shape.database, release)
    stack.apply(stack.app, f"--image {image}")


@kind("services", Turn.LAST)
def failing_rename(stack: Stack) -> None:
    """The database gets another name on the same volume, and an option that it does not know."""
    stack.rename(stack.db, "database")
    server = "postgres" if stack.shape.database == "postgresql" else "valkey-server"
    stack.services[stack.db]["command"] = [server, "--no-such-option=1"]
    stack.deploy("--prune")


@kind("services", Turn.LAST)
def unwanted_rename(stack: Stack) -> None:
    """The database runs under another name on the same volume, where the application does not find it."""
    stack.rename(stack.db, "database")
    stack.deploy("--prune")


@kind("host", Turn.ALONE)
def frozen_containerd(stack: Stack) -> None:
    """The application dies on a worker whose containerd hangs. The node stays ready."""
    ((worker, container),) = stack.containers(stack.app)
    pid = worker.api("GET", f"/containers/{container}/json")[1]["State"]["Pid"]
    stack.run(f"kill -STOP $(systemctl show -p MainPID --value containerd); kill -KILL {pid}", worker)


@kind("mounts")
def renamed_volume(stack: Stack) -> None:
    old, target = stack.shape.volume, stack.data_target
    stack.file["volumes"] = {f"{old}-v2": {}}
    stack.services[stack.db]["volumes"] = [f"{old}-v2:{target}"]
    stack.apply(stack.db, f"--mount-add source={stack.name}_{old}-v2,target={target}")


@kind("host", Turn.ALONE)
def bridge_address(stack: Stack) -> None:
    """The manager advertises the address of its docker0. That shows when the worker's engine restarts."""
    stack.run("systemctl restart --no-block docker", stack.app_host)


@kind("secret")
def rotated_secret(stack: Stack) -> None:
    """The application gets a password that the database does not know, and the old secret is removed."""
    old = stack.services[stack.app]["secrets"][0]["source"]
    new = stack.give_secret(stack.app, "app_password_v2", stack.rng.randbytes(12).hex())
    stack.apply(stack.app, f"--secret-rm {old} --secret-add source={new},target={application.SECRET}")
    stack.run(f"docker secret rm {old}")


@kind("mounts")
def deleted_directory(stack: Stack) -> None:
    """A deployment script deletes and recreates the directory that the running task has mounted."""
    stack.run(f"rm -r {stack.uploads}; mkdir {stack.uploads}", stack.app_host)


@kind("services", Turn.LAST)
def wrong_file_pruned(stack: Stack) -> None:
    stack.deploy("--prune", file={"services": {"exporter": sleeper()}})


@kind("image")
def missing_image(stack: Stack) -> None:
    name = _either(stack)
    image = stack.services[name]["image"] = stack.services[name]["image"].partition(":")[0] + ":1.O"
    stack.apply(name, f"--image {image}")


@kind("image")
def crashing_image(stack: Stack) -> None:
    set_release(stack, "1.2")


@kind("command")
def crashing_command(stack: Stack) -> None:
    name = _either(stack)
    stack.services[name]["command"] = ["server"]
    stack.apply(name, "--args server")


@kind("environment")
def wrong_environment(stack: Stack) -> None:
    variable, value = stack.rng.choice((("DB_HOST", "db-staging"), ("MODE", "staging")))
    stack.services[stack.app]["environment"][variable] = value
    stack.apply(stack.app, f"--env-add {variable}={value}")


@kind("config")
def bad_config(stack: Stack) -> None:
    """The new config has a typing error, or is that of another site. The old one may be removed."""
    (old,) = stack.file["configs"]
    stack.give_config("settings_v2", stack.rng.choice((f"titel={stack.name}", "title=staging")))
    stack.deploy()
    if stack.rng.random() < 0.5:
        stack.run(f"docker config rm {stack.name}_{old}")


@kind("services", Turn.LAST)
def removed_stack(stack: Stack) -> None:
    stack.run(f"docker stack rm {stack.name}")
    stack.wait_until_stopped()


@kind("services", Turn.LAST)
def removed_service(stack: Stack) -> None:
    stack.run(f"docker service rm {stack.name}_{_either(stack)}")


@kind("mounts", Turn.LAST)
def removed_with_volume(stack: Stack) -> None:
    removed_stack.happen(stack)
    stack.remove_volume(stack.shape.volume)


@kind("mounts")
def dropped_mount(stack: Stack) -> None:
    name = _either(stack)
    (mount,) = stack.services[name].pop("volumes")
    stack.apply(name, f"--mount-rm {mount.partition(':')[2]}")


@kind("mounts")
def changed_bind_path(stack: Stack) -> None:
    """The new directory is empty, or does not exist."""
    path = stack.uploads.removesuffix("s")
    if stack.rng.random() < 0.7:
        stack.run(f"mkdir {path}", stack.app_host)
    stack.services[stack.app]["volumes"] = [f"{path}:{application.UPLOADS}"]
    stack.apply(stack.app, f"--mount-add type=bind,source={path},target={application.UPLOADS}")


@kind("network")
def dropped_network(stack: Stack) -> None:
    name = _either(stack)
    del stack.services[name]["networks"]
    stack.apply(name, f"--network-rm {stack.name}_{stack.shape.network}")


@kind("placement")
def impossible_constraint(stack: Stack) -> None:
    name = _either(stack)
    stack.services[name]["deploy"]["placement"]["constraints"].append("node.labels.disk == ssd")
    stack.apply(name, "--constraint-add 'node.labels.disk == ssd'")


@kind("placement")
def removed_label(stack: Stack) -> None:
    stack.run(f"docker node update --label-rm {stack.shape.label} {stack.db_host.name}")


@kind("resources")
def high_reservation(stack: Stack) -> None:
    name = _either(stack)
    stack.services[name]["deploy"]["resources"] = {"reservations": {"memory": "5120G"}}
    stack.apply(name, "--reserve-memory 5120G")


@kind("replicas")
def scaled_to_zero(stack: Stack) -> None:
    name = _either(stack)
    stack.services[name]["deploy"]["replicas"] = 0
    stack.apply(name, "--replicas 0")


@kind("port")
def changed_port(stack: Stack) -> None:
    stack.services[stack.app]["ports"][0]["published"] += 1000
    stack.deploy()


@kind("image")
def newer_image(stack: Stack) -> None:
    """A release with a fault runs, and writes to the data."""
    set_release(stack, "2.0")


@kind("secret")
def dropped_secret(stack: Stack) -> None:
    (secret,) = stack.services[stack.app].pop("secrets")
    stack.apply(stack.app, f"--secret-rm {secret['source']}")


@kind("health check")
def failing_health_check(stack: Stack) -> None:
    """The check calls a program that the image lacks, so Swarm ends each task."""
    check = "curl -f http://localhost/"
    stack.services[stack.db]["healthcheck"] = {"test": check, "interval": "2s", "retries": 2}
    stack.apply(stack.db, f"--health-cmd '{check}' --health-interval 2s --health-retries 2")


@kind("mounts")
def read_only_mount(stack: Stack) -> None:
    name = _either(stack)
    stack.services[name]["volumes"][0] += ":ro"
    stack.deploy()
