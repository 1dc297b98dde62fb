# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A generated stack, and the commands with which its owner deploys and changes it."""

from __future__ import annotations

import json
import random
from dataclasses import dataclass
from typing import Any

from accidents import application

from quorate_lab import Host, Lab
from quorate_lab.databases import DATABASES
from quorate_lab.process import in_parallel, wait_until

Json = dict[str, Any]
#: The hosts' directory for bind mounts.
DIRECTORIES = "/srv/apps"
_VALKEY = (
    'echo "requirepass $$(cat /run/secrets/password)" > /tmp/valkey.conf; '
    "exec entrypoint valkey-server /tmp/valkey.conf --appendonly yes --appendfsync always --rdbcompression no"
)


@dataclass(frozen=True)
class Shape:
    """What a seed has chosen for its stack."""

    name: str
    database: str
    db: str
    app: str
    db_host: str
    app_host: str
    volume: str
    network: str
    label: str
    port: int
    has_recipe: bool
    has_sidecar: bool
    #: Whether the application exits when it loses its database. Otherwise it runs on, and answers without the rows.
    exits_without_database: bool

    @classmethod
    def draw(cls, seed: int) -> Shape:
        rng = random.Random(f"{seed} shape")
        database = rng.choices(application.DATABASES, weights=(1, 2))[0]
        return cls(
            name=f"{rng.choice(('shop', 'wiki', 'crm-prod', 'my_blog'))}{seed}",
            database=database,
            db=rng.choice(("db", "store", database)),
            app=rng.choice(("app", "api", "web")),
            db_host=rng.choice(("m1", "w1")),
            app_host=rng.choice(("m1", "w1")),
            volume=rng.choice(("data", "db-data", "state")),
            network=rng.choice(("backend", "internal")),
            label=rng.choice(("db", "storage", "com.example.data")),
            port=rng.randrange(8000, 9000),
            has_recipe=database == "postgresql" and rng.random() < 0.6,
            has_sidecar=rng.random() < 0.3,
            exits_without_database=rng.random() < 0.5,
        )


def service(image: str, *constraints: str, **fields: Any) -> Json:
    """Return a service of a stack file that stops and restarts quickly."""
    deploy = {"placement": {"constraints": list(constraints)}, "restart_policy": {"delay": "3s"}}
    return {"image": image, "stop_grace_period": "2s", "deploy": deploy, **fields}


def sleeper() -> Json:
    """Return a service without data."""
    return service("busybox:latest", command=["sh", "-c", "trap 'exit 0' TERM; sleep 1d & wait"])


def deploy_file(manager: Host, name: str, file: Json, *options: str) -> None:
    command = ["docker", "stack", "deploy", "--detach=true", "--resolve-image=never", *options, "-c", "-", name]
    manager.run(command, input=json.dumps({"version": "3.8", **file}))


class Stack:
    """A stack on a lab.

    Attributes:
        file: The stack file, as its owner edits it.
        settings: What the application reports while it is as its owner wants it.
        port: Where the application's users expect it.
        commands: What the owner has done, for the transcript.
    """

    def __init__(self, lab: Lab, shape: Shape, rng: random.Random) -> None:
        self.lab, self.shape, self.rng = lab, shape, rng
        self.name, self.db, self.app, self.port = shape.name, shape.db, shape.app, shape.port
        self.manager = lab.hosts["m1"]
        self.db_host, self.app_host = lab.hosts[shape.db_host], lab.hosts[shape.app_host]
        self.uploads = f"{DIRECTORIES}/{shape.name}/uploads"
        self.data_target = DATABASES[shape.database].directory
        self.settings = {"release": "1.0", "mode": "production", "title": shape.name, "database": "connected"}
        self.file: Json = {"services": {}, "networks": {shape.network: {}}, "volumes": {shape.volume: {}}}
        self.commands: list[str] = []

    @property
    def services(self) -> Json:
        return self.file["services"]

    def install(self) -> None:
        """Prepare the hosts, and deploy the database and then the rest."""
        shape = self.shape
        in_parallel(lambda host: application.load(host, shape.database), self.lab.hosts.values())
        self.run(f"docker node update --label-add {shape.label}=true {shape.db_host}")
        self.run(f"mkdir -p {self.uploads}", self.app_host)
        password = self.rng.randbytes(12).hex()
        self.services[self.db] = self._database()
        self.give_secret(self.db, "db_password", password)
        self.deploy()
        self.wait_for_database()
        self.services[self.app] = self._application()
        self.give_secret(self.app, "app_password_v1", password)
        self.give_config("settings_v1", f"title={shape.name}")
        if shape.has_sidecar:
            self.services["cron"] = sleeper()
        self.deploy()

    def _database(self) -> Json:
        shape = self.shape
        database = service(
            DATABASES[shape.database].image,
            f"node.labels.{shape.label} == true",
            volumes=[f"{shape.volume}:{self.data_target}"],
            networks=[shape.network],
        )
        database["deploy"]["endpoint_mode"] = "dnsrr"  # a virtual IP needs IPVS, which the lab's kernel may lack
        if shape.database == "valkey":
            database["command"] = ["sh", "-c", _VALKEY]
        else:
            database["environment"] = {"POSTGRES_PASSWORD_FILE": f"/run/secrets/{application.SECRET}"}
        if shape.has_recipe:
            database["deploy"]["labels"] = {"quorate.swarm.backup.recipe": shape.database}
        return database

    def _application(self) -> Json:
        shape = self.shape
        without_database = "exit" if shape.exits_without_database else "wait"
        return service(
            application.image_name(shape.database, "1.0"),
            f"node.hostname == {shape.app_host}",
            environment={"DB_HOST": self.db, "MODE": "production", "WITHOUT_DATABASE": without_database},
            volumes=[f"{self.uploads}:{application.UPLOADS}"],
            networks=[shape.network],
            ports=[{"target": application.PORT, "published": self.port, "mode": "host"}],
        )

    def give_secret(self, name: str, secret: str, value: str) -> str:
        """Create a secret, and put it into the file in place of the service's last one. Returns its full name."""
        full_name = f"{self.name}_{secret}"
        self.commands.append(f"docker secret create {full_name} -")
        self.manager.run(["docker", "secret", "create", full_name, "-"], input=value)
        secrets = self.file.setdefault("secrets", {})
        for old in self.services[name].get("secrets", ()):
            del secrets[old["source"]]
        secrets[full_name] = {"external": True}
        self.services[name]["secrets"] = [{"source": full_name, "target": application.SECRET}]
        return full_name

    def give_config(self, config: str, content: str) -> None:
        """Put a config into the file in place of the last one. The next deployment creates it."""
        path = f"/root/{self.name}-{config}.conf"
        self.run(f"echo '{content}' > {path}")
        self.file["configs"] = {config: {"file": path}}
        self.services[self.app]["configs"] = [{"source": config, "target": application.CONFIG}]

    def rename(self, old: str, new: str) -> None:
        """Rename a service in the file."""
        self.services[new] = self.services.pop(old)
        self.db, self.app = (new if name == old else name for name in (self.db, self.app))

    def run(self, command: str, host: Host | None = None) -> str:
        """Run a shell command, by default on the manager."""
        host = host or self.manager
        self.commands.append(f"{host.name}# {command}")
        return host.run(command).stdout

    def deploy(self, *options: str, file: Json | None = None) -> None:
        file = file or self.file
        self.commands.append(f"docker stack deploy {' '.join((*options, self.name))} <<< {json.dumps(file)}")
        deploy_file(self.manager, self.name, file, *options)

    def update(self, name: str, options: str) -> None:
        self.run(f"docker service update --detach --no-resolve-image {options} {self.name}_{name}")

    def apply(self, name: str, options: str) -> None:
        """Deploy the edited file, or make the same change to a service with the options of `docker service update`."""
        if self.rng.random() < 0.5:
            self.deploy()
        else:
            self.update(name, options)

    def containers(self, name: str = "") -> list[tuple[Host, str]]:
        """Return the running containers of one service, or of all."""
        label = f"swarm.service.name={self.name}_{name}" if name else f"stack.namespace={self.name}"
        key, value = f"com.docker.{label}".split("=")
        return [
            (host, container["Id"])
            for host in self.lab.hosts.values()
            for container in host.api("GET", "/containers/json")[1]
            if container["Labels"].get(key) == value
        ]

    def wait_until_stopped(self, name: str = "") -> None:
        wait_until(lambda: not self.containers(name), timeout=90, what=f"{name or self.name} to stop", interval=0.5)

    def wait_for_database(self) -> None:
        probe = "pg_isready -h 127.0.0.1" if self.shape.database == "postgresql" else "valkey-cli ping"

        def answers() -> bool:
            running = self.containers(self.db)
            return any(not host.run(f"docker exec {id_} {probe}", check=False).returncode for host, id_ in running)

        wait_until(answers, timeout=120, what=f"the database of {self.name}", interval=1)

    def remove_volume(self, volume: str) -> None:
        """Remove a volume of the database, after the ended containers that still refer to it."""
        name = f"{self.name}_{volume}"
        self.commands.append(f"{self.db_host.name}# docker volume rm {name}")
        script = f"docker ps -aqf volume={name} | xargs -r docker rm; docker volume rm {name}"
        wait_until(lambda: not self.db_host.run(script, check=False).returncode, timeout=60, what=name, interval=1)
