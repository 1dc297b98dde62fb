# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Real databases as services: a bank whose accounts sum to zero, a client that keeps writing, and what a copy holds.

*kind* is sqlite, postgresql, postgresql18, mariadb or mysql. Times are those of time.time(), which all hosts of a lab share.
"""

from __future__ import annotations

import random
import secrets
import shutil
import subprocess
import threading
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

import yaml

from quorate_lab import Host, Lab, databases
from quorate_lab.database_scripts import ACCOUNTS, EMPTY_VOLUME
from quorate_lab.host import HOST_ENVIRONMENT
from quorate_lab.process import execute, in_parallel, wait_until

RECIPES = Path(__file__).resolve().parents[3] / "docs/examples/data"
PASTED_EXAMPLES = Path(__file__).resolve().parents[2] / "unit/fixtures/pasted_examples"
LABEL = "quorate.swarm.backup"
PASSWORD = "lab-database-password"
PASSWORD_VARIABLES = {
    "postgresql": "POSTGRES_PASSWORD",
    "mariadb": "MARIADB_ROOT_PASSWORD",
    "mysql": "MYSQL_ROOT_PASSWORD",
}

#: Statements that add {rows} rows of 1 KiB of random hexadecimal digits.
FILL = {
    "sqlite": "INSERT INTO filler SELECT hex(randomblob(512)) FROM generate_series(1, {rows});",
    "postgresql": "INSERT INTO filler SELECT (SELECT string_agg(md5(random()::text || n || part), '') "
    "FROM generate_series(1, 32) part) FROM generate_series(1, {rows}) n;",
    "mariadb": "INSERT INTO filler SELECT hex(random_bytes(512)) FROM seq_1_to_{rows};",
}
#: Commands that fail when the running database is damaged.
INTEGRITY = {
    "sqlite": "echo 'PRAGMA integrity_check;' | sql | tee /dev/stderr | grep -qx ok",
    "postgresql": 'PGPASSWORD=$(password) pg_amcheck -U "$(superuser)" --install-missing --heapallindexed postgres',
    "mariadb": 'report=$(MYSQL_PWD=$(password) mariadb-check -h 127.0.0.1 -u root --skip-ssl --extended --silent app) && echo "$report" && [ -z "$report" ]',
    "mysql": "echo 'CHECK TABLE origin, accounts, ledger;' | sql | tee /dev/stderr | grep -c 'status.OK$' | grep -qx 3",
}
for table in (PASSWORD_VARIABLES, FILL, INTEGRITY):
    table["postgresql18"] = table["postgresql"]
SUMMARY = """\
SELECT id FROM origin;
SELECT sum(balance), count(*) FROM accounts;
SELECT coalesce(max(number), 0), count(*) FROM ledger;
SELECT count(*) FROM accounts WHERE balance !=
    (SELECT coalesce(sum(amount), 0) FROM ledger WHERE payee = accounts.id) -
    (SELECT coalesce(sum(amount), 0) FROM ledger WHERE payer = accounts.id);
SELECT count(*) FROM filler;
"""


def recipe_labels(kind: str, method: str = "dump") -> dict[str, str]:
    """The labels of the documented stack file, with another method if that is wanted."""
    stack = yaml.safe_load((RECIPES / f"{kind}.yml").read_text())
    labels = dict(stack["services"]["db"]["deploy"]["labels"])
    if method != "dump":
        labels[f"{LABEL}.method"] = method
    return labels


def pasted_labels(kind: str) -> dict[str, str]:
    """The labels of the example of release 1.0.0, as a service got them."""
    stack = yaml.safe_load((PASTED_EXAMPLES / f"{kind}.yml").read_text())
    return {name: text.replace("$$", "$") for name, text in stack["services"]["db"]["deploy"]["labels"].items()}


def load(hosts: Iterable[Host], kind: str) -> None:
    """Import the image of *kind* into those of *hosts* that lack it."""
    in_parallel(lambda host: databases.load(host, kind), hosts)


@dataclass(frozen=True)
class Content:
    """What a sound database holds."""

    #: Random, and made when the entrypoint found the volume empty.
    identity: str
    #: The ledger has every number from 1 to this one.
    commits: int
    filler_rows: int


@dataclass(frozen=True)
class Container:
    """A running container of a database image."""

    host: Host
    id: str
    kind: str

    def sql(self, statements: str) -> str:
        """Run *statements*, and return the rows, with tabs between columns."""
        return self.host.run(["docker", "exec", "-i", self.id, "sql"], input=statements, timeout=600).stdout.strip()

    def answers(self) -> bool:
        asked = self.host.run(["docker", "exec", "-i", self.id, "sql"], input="SELECT id FROM origin;", check=False)
        return asked.returncode == 0

    def fill(self, megabytes: int) -> None:
        """Add rows until the table filler has *megabytes* MiB of text, which compresses to half."""
        missing = megabytes * 1024 - int(self.sql("SELECT count(*) FROM filler;"))
        batches = [min(4096, missing - done) for done in range(0, missing, 4096)]
        self.sql("\n".join(FILL[self.kind].format(rows=rows) for rows in batches))

    def assert_sound(self, commits: int = 0) -> Content:
        """Assert that the files are intact, that balances and ledger agree, and that at least *commits* are there."""
        checked = self.host.run(["docker", "exec", self.id, "sh", "-c", INTEGRITY[self.kind]], check=False, timeout=600)
        assert checked.returncode == 0, f"{self.kind} is damaged: {checked.stdout}{checked.stderr}"
        identity, *numbers = self.sql(SUMMARY).split()
        total, accounts, last, entries, wrong_balances, filler_rows = map(int, numbers)
        assert (total, accounts) == (0, ACCOUNTS), f"{accounts} accounts sum to {total}"
        assert entries == last, f"the ledger has {entries} of the commits up to {last}"
        assert wrong_balances == 0, f"{wrong_balances} balances differ from the ledger"
        assert last >= commits, f"the ledger ends at {last}, but {commits} was acknowledged"
        return Content(identity, last, filler_rows)


@dataclass(frozen=True)
class Service:
    """A database service. It is found through the containers on the running hosts, so it needs no manager."""

    lab: Lab
    name: str
    kind: str

    def containers(self, *, ended_too: bool = False) -> list[Container]:
        """The containers of its tasks, paused ones included."""
        query = ["ps", "--quiet", f"--all={ended_too}", f"--filter=label=com.docker.swarm.service.name={self.name}"]
        return [
            Container(host, container, self.kind)
            for host in self.lab.hosts.values()
            if host.power() == "running"
            for container in host.docker(*query, check=False).split()
        ]

    def wait(self, tasks: int = 1, timeout: float = 180) -> list[Container]:
        """Wait until exactly *tasks* containers run and answer, and return them."""
        found: list[Container] = []

        def ready() -> bool:
            found[:] = self.containers()
            return len(found) == tasks and all(container.answers() for container in found)

        wait_until(ready, timeout=timeout, what=f"{tasks} answering task(s) of {self.name}", interval=0.5)
        return found

    def container(self) -> Container:
        """Its only container, as soon as it answers."""
        return self.wait()[0]

    def empty_starts(self) -> list[tuple[str, str]]:
        """Host name and new identity of each start on an empty volume, from the logs of the containers that still exist."""
        return [
            (container.host.name, line.split()[-1])
            for container in self.containers(ended_too=True)
            for line in container.host.run(["docker", "logs", container.id], check=False).stderr.splitlines()
            if line.startswith(EMPTY_VOLUME)
        ]


def deploy(
    manager: Host,
    kind: str,
    name: str = "db",
    *,
    labels: Mapping[str, str] | None = None,
    constraints: Sequence[str] = (),
    volume: str | None = None,
    target: str | None = None,
    options: Sequence[str] = (),
    command: Sequence[str] = (),
    hosts: Iterable[Host] | None = None,
    tasks: int | None = 1,
) -> Service:
    """Create a service and wait for *tasks* tasks, unless that is None.

    *volume* is a name (default NAME-data) or a host path, mounted at *target* (default: as in the official image).
    *options* are for `docker service create`, and the image is loaded into *hosts* (default: all).
    The password is in the secret NAME-password, unless an option has it.
    """
    database = databases.DATABASES[kind]
    load(manager.lab.hosts.values() if hosts is None else hosts, kind)
    source, target = volume or f"{name}-data", target or database.directory
    arguments = [
        f"--name={name}",
        f"--mount=type={'bind' if source.startswith('/') else 'volume'},source={source},target={target}",
        *(f"--label={label}={value}" for label, value in (labels or {}).items()),
        *(f"--constraint={constraint}" for constraint in constraints),
    ]
    if kind in PASSWORD_VARIABLES and not any(PASSWORD in option for option in options):
        manager.run(["docker", "secret", "create", f"{name}-password", "-"], input=PASSWORD)
        arguments.append(f"--secret=source={name}-password,target=db_password")
        arguments.append(f"--env={PASSWORD_VARIABLES[kind]}_FILE=/run/secrets/db_password")
    manager.docker(
        "service", "create", "--detach", "--no-resolve-image", *arguments, *options, database.image, *command
    )
    service = Service(manager.lab, name, kind)
    if tasks is not None:
        service.wait(tasks)
    return service


def assert_sound_copy(host: Host, kind: str, directory: Path, commits: int = 0) -> Content:
    """`Container.assert_sound` for the files of a volume in *directory* of this machine, which stay unchanged.

    The database runs in *host*. For a directory of a host, give `host.disk / "srv/copy"`.
    """
    database = databases.DATABASES[kind]
    name = f"copy-{secrets.token_hex(4)}"
    scratch = host.docker_directory / name
    arguments = [f"--name={name}", "--network=none", f"--volume=/var/lib/docker/{name}:{database.directory}"]
    if kind in PASSWORD_VARIABLES:
        arguments.append(f"--env={PASSWORD_VARIABLES[kind]}={PASSWORD}")
    container = Container(host, name, kind)

    def settled() -> bool:
        return container.answers() or host.docker("inspect", "--format={{.State.Running}}", name) == "false"

    try:
        execute(["cp", "-a", f"{directory}/.", str(scratch)], timeout=600)
        execute(["chown", "-R", f"{database.uid}:{database.uid}", str(scratch)])
        host.docker("run", "--detach", *arguments, databases.load(host, kind))
        wait_until(settled, timeout=180, what=f"{kind} on a copy of {directory}", interval=0.5)
        log = host.run(["docker", "logs", name]).stderr
        assert EMPTY_VOLUME not in log, f"{directory} holds no database"
        assert container.answers(), f"{kind} does not start on {directory}: {log}"
        return container.assert_sound(commits)
    finally:
        host.docker("rm", "--force", name, check=False)
        shutil.rmtree(scratch, ignore_errors=True)


class Writer:
    """A context manager that commits numbered transfers, at most *rate* a second, from the first one until its end.

    The client runs in the container, so `docker pause` freezes it. It does not reconnect: see `lost`.
    """

    def __init__(self, container: Container, rate: float = 20) -> None:
        self.container = container
        self.rate = rate
        #: Number and time of each acknowledged commit.
        self.acknowledged: list[tuple[int, float]] = []
        #: Why the connection ended before the writer did, else None.
        self.lost: str | None = None
        self._stopping = threading.Event()
        self._stopped_at: float | None = None

    def __enter__(self) -> Writer:
        first = int(self.container.sql("SELECT coalesce(max(number), 0) + 1 FROM ledger;"))
        # The client of the host, outside its PID namespace: so it is a child of this process, and can be ended.
        enter = ["nsenter", "-t", str(self.container.host.pid), "--mount", "--root", "--wd"]
        self._client = subprocess.Popen(
            [*enter, "docker", "exec", "-i", self.container.id, "sql"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            bufsize=0,
            env=HOST_ENVIRONMENT,
        )
        self._thread = threading.Thread(target=self._write, args=(first,), daemon=True)
        self._thread.start()
        try:
            self.wait_for_commits(1)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *dummy: object) -> None:
        self._stopped_at = time.time()
        self._stopping.set()
        self._thread.join(5)  # a container that is still paused never answers
        self._client.kill()
        self._thread.join()
        self._client.communicate()

    def wait_for_commits(self, count: int = 1, timeout: float = 60) -> int:
        """Wait for *count* more commits, and return the number of the last."""
        wanted = len(self.acknowledged) + count
        wait_until(lambda: len(self.acknowledged) >= wanted or bool(self.lost), timeout=timeout, what="commits")
        assert not self.lost, self.lost
        return self.acknowledged[-1][0]

    def last_before(self, moment: float | None = None) -> int:
        """The number of the last commit acknowledged before *moment* (default: now), or 0."""
        return max((number for number, at in self.acknowledged if moment is None or at < moment), default=0)

    def stall(self, since: float = 0, until: float = float("inf")) -> float:
        """The longest gap between acknowledgements that overlaps the period, in seconds. A gap that still lasts counts."""
        times = [*(at for dummy, at in self.acknowledged), self._stopped_at or time.time()]
        return max(end - start for start, end in pairwise(times) if end >= since and start <= until)

    def _write(self, number: int) -> None:
        assert self._client.stdin and self._client.stdout
        while not self._stopping.wait(1 / self.rate):
            payer, payee = random.sample(range(ACCOUNTS), 2)
            amount = random.randint(1, 100)
            transfer = (
                f"BEGIN; UPDATE accounts SET balance = balance - {amount} WHERE id = {payer}; "
                f"UPDATE accounts SET balance = balance + {amount} WHERE id = {payee}; "
                f"INSERT INTO ledger VALUES ({number}, {payer}, {payee}, {amount}); COMMIT; SELECT {number};\n"
            )
            with suppress(BrokenPipeError):  # the answer says why
                self._client.stdin.write(transfer.encode())
            answer = self._client.stdout.readline().decode().strip()
            if answer != str(number):
                if not self._stopping.is_set():
                    self.lost = f"commit {number} was not acknowledged: {answer or 'the client ended'}"
                return
            self.acknowledged.append((number, time.time()))
            number += 1
