# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The recipes on real databases: services in the layouts that stack files have, backed up, verified and restored."""

from __future__ import annotations

import json
import re
from contextlib import ExitStack

import pytest
import yaml
from helpers import databases
from helpers.databases import LABEL, PASSWORD, Writer, pasted_labels, recipe_labels
from helpers.runner import STATS

from quorate_lab.databases import DATABASES
from quorate_lab.process import wait_until

POSTGRESQL, MARIADB, SQLITE = map(recipe_labels, ("postgresql", "mariadb", "sqlite"))
BELOW_THE_MOUNT = "--env=PGDATA=/var/lib/postgresql/data/pgdata"
HEALTH_CHECK = ["--health-cmd=healthcheck.sh --connect", "--health-interval=2s", "--health-start-period=2m"]
#: Makes files in the current directory, of which the largest needs two chunks.
OTHER_FILES = """
mkdir -p 'other/deep [dir]'; head -c 9000000 /dev/urandom > 'other/deep [dir]/large.CSV'; echo text > other/report.CSV
echo secret > .other; chmod 604 .other; chmod 2755 other; chown -R "$(stat -c %u .):4242" other .other
"""
LIST_OTHER_FILES = "find other .other -exec stat -c '%n %u:%g %a' {} + | sort; find other .other -type f | sort | tr '\\n' '\\0' | xargs -0 md5sum"


class Site:
    def __init__(self, host, playbook, directory):
        self.host, self._playbook = host, playbook
        self.repository = str(directory / "repository")

    def run(self, name, *, fails=False, **variables):
        variables.setdefault("swarm_data_repository", self.repository)
        run = self._playbook(self.host.lab, name, variables, check_rc=False, env=STATS)
        assert (run.rc != 0) is fails, run.readable()[-4000:]
        return run

    def verify(self, *, fails=False, **variables):
        run = self.run("verify_backup", fails=fails, verify_backup_host="m1", **variables)
        return {each["source"]: each for each in run.stats["quorate_verify_backup"]["data"]}

    def restore(self, services, **variables):
        names = [f"service/{service.name}" for service in services]
        return self.run("restore_data", restore_data=names, restore_data_confirmed=True, **variables)

    def deploy(self, kind, name, labels, *options, **more):
        return databases.deploy(self.host, kind, name, labels=labels, options=options, tasks=None, **more)

    def deploy_example(self, kind):
        stack = yaml.safe_load((databases.RECIPES / f"{kind}.yml").read_text())
        databases.load([self.host], kind)
        stack["services"]["db"]["image"] = DATABASES[kind].image
        self.host.run(["docker", "stack", "deploy", "--resolve-image=never", "-c", "-", kind], input=json.dumps(stack))
        return databases.Service(self.host.lab, f"{kind}_db", kind)

    def in_volume(self, volume, script):
        return self.host.run(f"set -e; cd /var/lib/docker/volumes/{volume}/_data; {script}").stdout


@pytest.fixture(scope="module")
def host(lab_factory):
    manager = lab_factory(managers=1, workers=0).hosts["m1"]
    manager.docker("node", "update", "--label-add=db=true", "m1")
    manager.run(["docker", "secret", "create", "db_password", "-"], input=PASSWORD)
    return manager


@pytest.fixture
def site(host, playbook, tmp_path):
    yield Site(host, playbook, tmp_path)
    host.run("docker service ls --quiet | xargs docker service rm")
    wait_until(lambda: not host.docker("ps", "--all", "--quiet"), timeout=120, what="no containers")
    host.run("docker volume ls --quiet | xargs docker volume rm --force")  # the next test would back them up


def assert_round_trip(site, services, volumes):
    """Back up under load, verify, restore, and compare. *services* and their *volumes* with other files come back."""
    identities = [service.container().assert_sound().identity for service in services]
    for volume in volumes:
        site.in_volume(volume, OTHER_FILES)
    files = [site.in_volume(volume, LIST_OTHER_FILES) for volume in volumes]
    with ExitStack() as writing:
        writers = [writing.enter_context(Writer(service.container(), rate=5)) for service in services]
        commits = [writer.wait_for_commits(3) for writer in writers]
        backup = site.run("backup_data")
    for service in services:
        service.container().sql("DELETE FROM origin; DELETE FROM ledger;")
    for volume in volumes:
        site.in_volume(volume, "rm -r other .other")

    verdicts = site.verify()
    assert {verdicts[volume]["method"] for volume in volumes} == {"dump"}
    assert {each["result"] for each in verdicts.values()} == {"checked"}
    site.restore(services)
    assert [
        each.container().assert_sound(last).identity for each, last in zip(services, commits, strict=True)
    ] == identities
    assert [site.in_volume(volume, LIST_OTHER_FILES) for volume in volumes] == files
    return backup


def test_the_documented_stack_files(site):
    kinds = ("postgresql", "mariadb", "sqlite")
    services = [site.deploy_example(kind) for kind in kinds]
    assert_round_trip(site, services, [f"{kind}_data" for kind in kinds])
    for service in services:
        restored = service.container()
        content = restored.assert_sound()
        assert {started for dummy, started in service.empty_starts()} <= {content.identity}
        with Writer(restored) as writer:
            assert writer.wait_for_commits(3) > content.commits


def test_the_layouts_of_postgresql(site):
    site.host.run(["docker", "secret", "create", "superuser", "-"], input="shop\n")
    # An arbitrary user needs an entry for initdb. The containers that restore and check do not have it.
    site.host.run(["docker", "config", "create", "passwd", "-"], input="me:x:1234:1234::/tmp:/bin/sh\n")
    login = ["--secret=superuser", "--env=POSTGRES_USER_FILE=/run/secrets/superuser"]
    login.append("--env=POSTGRES_INITDB_ARGS=--auth-local=scram-sha-256")
    own_user = ["--user=1234:1234", "--config=source=passwd,target=/etc/passwd", BELOW_THE_MOUNT]
    site.host.run("docker volume create wal && chown 999 /var/lib/docker/volumes/wal/_data")
    services = [
        site.deploy("postgresql", "below", POSTGRESQL, BELOW_THE_MOUNT, *login),
        site.deploy("postgresql", "user", POSTGRESQL, *own_user),
        site.deploy(
            "postgresql18",
            "eighteen",
            POSTGRESQL,
            "--mount=source=wal,target=/wal",
            "--env=POSTGRES_INITDB_WALDIR=/wal/18",
        ),
    ]
    services[0].container()
    site.in_volume("below-data", "ln -s /run/secrets/certificate pgdata/server.crt; chown -h 999 pgdata/server.crt")

    assert_round_trip(site, services, ["below-data", "user-data", "eighteen-data", "wal"])
    assert site.in_volume("below-data", "readlink pgdata/server.crt") == "/run/secrets/certificate\n"
    assert site.in_volume("eighteen-data", "readlink 18/docker/pg_wal") == "/wal/18\n"
    assert site.in_volume("user-data", "find pgdata ! -user 1234") == ""
    assert services[0].container().sql("SELECT count(*) FROM pg_replication_slots") == "0"


def test_the_layouts_of_mariadb_and_sqlite(site):
    arguments = ["mariadbd", "--datadir=/var/lib/mysql/data", "--socket=/tmp/own.sock", "--log-bin=changes"]
    maria = site.deploy(
        "mariadb", "maria", MARIADB, "--user=mysql", f"--env=MYSQL_ROOT_PASSWORD={PASSWORD}", command=arguments
    )
    lite = site.deploy("sqlite", "lite", SQLITE, "--mount=source=second,target=/tmp/second")
    lite.container()
    second = ["docker", "exec", "--user=0", lite.container().id, "sqlite3", "/tmp/second/a [b]* "]
    site.host.run([*second, "CREATE TABLE notes (text); INSERT INTO notes VALUES ('kept')"])

    assert_round_trip(site, [maria, lite], ["maria-data", "lite-data", "second"])
    second[3] = lite.container().id
    assert site.host.run([*second, "SELECT text FROM notes"]).stdout == "kept\n"
    assert site.in_volume("maria-data", "stat -c '%u %a' data/.my-healthcheck.cnf data/app") == "999 600\n999 700\n"
    # The old binary log is kept, but is not offered to replicas.
    assert site.in_volume("maria-data", "ls data/changes.000001")
    assert "changes.000001" not in maria.container().sql("SHOW BINARY LOGS")


def test_mariadb_warns_if_a_slow_upload_blocks_writes(site):
    database = site.deploy("mariadb", "forum", {**MARIADB, f"{LABEL}.image": "false"}).container()
    slow = {"directory": site.repository, "limit_upload": 2048}

    def seconds_warned_of():
        run = site.run(
            "backup_data",
            swarm_data_repository=slow,
            backup_data_pause_limit=40,
            swarm_accepted_findings=["recovery_gap:forum:image"],
        )
        return re.findall(r"WARNING: The dump of volume forum-data blocked writes for (\d+) s", run.readable())

    # Each table takes 100 s to upload. restic's buffers hide up to 40 s of that.
    fill = "INSERT INTO {} SELECT random_bytes(1000) FROM seq_1_to_210000;"
    database.sql("CREATE TABLE threads (body BLOB) ENGINE=InnoDB;" + fill.format("threads"))
    assert seconds_warned_of() == []
    database.sql("CREATE TABLE posts (body BLOB) ENGINE=MyISAM;" + fill.format("posts"))
    assert int(seconds_warned_of()[0]) > 40


def test_a_database_outside_the_selected_mounts_fails_the_backup(site):
    eighteen = "--env=PGDATA=/var/lib/postgresql/eighteen"
    wal = "--env=POSTGRES_INITDB_WALDIR=/tmp/wal"
    services = {
        "The data directory (/var/lib/postgresql/data)": site.deploy(
            "postgresql", "parent", POSTGRESQL, target="/var/lib/postgresql"
        ),
        "The data directory (/var/lib/postgresql/eighteen)": site.deploy(
            "postgresql18", "old-path", POSTGRESQL, eighteen, target="/var/lib/postgresql/data"
        ),
        "The WAL directory": site.deploy("postgresql", "wal-outside", POSTGRESQL, wal),
        "has tablespaces": site.deploy("postgresql", "spaces", POSTGRESQL),
        "outside.isl links to a table": site.deploy("mariadb", "remote", MARIADB),
        "There is no SQLite database": site.deploy("sqlite", "elsewhere", SQLITE, target="/srv"),
    }
    containers = {service.name: service.container() for service in services.values()}
    site.host.docker("exec", "--user=postgres", containers["spaces"].id, "mkdir", "/tmp/space")
    containers["spaces"].sql("CREATE TABLESPACE space LOCATION '/tmp/space';")
    containers["remote"].sql("CREATE TABLE outside (n INT) DATA DIRECTORY='/tmp';")

    report = " ".join(site.run("backup_data", fails=True).readable().split())
    assert [cause for cause in services if cause not in report] == []


def test_checks_fail_on_damaged_empty_and_missing_databases(site):
    tables = {"sqlite": "app.db", "postgresql18": "18/docker/base/*/*", "mariadb": "app/filler.ibd"}
    symptoms = {"sqlite": "is damaged", "postgresql18": "Bad checksums|checksum verification", "mariadb": "(?i)corrupt"}
    expected = {}
    for kind, pattern in tables.items():
        labels = recipe_labels(kind.removesuffix("18"), "pause")
        damaged, empty = (site.deploy(kind, f"{kind}-{state}", labels) for state in ("damaged", "empty"))
        site.deploy(kind, f"{kind}-missing", labels, "--entrypoint=sleep", "--stop-signal=KILL", command=["9999"])
        damaged.container().fill(5)
        empty.container().sql("DROP TABLE origin; DROP TABLE accounts; DROP TABLE ledger; DROP TABLE filler;")
        # After a clean shutdown, the log cannot repair the damage.
        site.host.docker("service", "scale", "--detach", f"{damaged.name}=0")
        damaged.wait(tasks=0)
        files = (site.host.docker_directory / f"volumes/{damaged.name}-data/_data").glob(pattern)
        with max(files, key=lambda file: file.stat().st_size).open("r+b") as file:
            file.seek(2 * 1024 * 1024)
            file.write(b"\x55" * 65536)
        expected[f"{kind}-damaged-data"] = symptoms[kind]
        expected[f"{kind}-empty-data"] = "no tables"
        expected[f"{kind}-missing-data"] = "no (SQLite )?database"

    site.run("backup_data")
    verdicts = site.verify(fails=True)
    assert {name: (each["method"], each["result"]) for name, each in verdicts.items()} == dict.fromkeys(
        expected, ("pause", "failed")
    )
    for name, symptom in expected.items():
        assert re.search(symptom, verdicts[name]["problem"]), verdicts[name]


def test_the_postgresql_check_passes_despite_timeouts_and_an_index_that_it_cannot_compute(site):
    container = site.deploy("postgresql", "tuned", POSTGRESQL).container()
    container.fill(5)
    container.sql("""
        CREATE FUNCTION inner_key(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 + 1';
        CREATE FUNCTION outer_key(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN inner_key($1); END';
        CREATE TABLE keyed (id int); CREATE INDEX ON keyed (outer_key(id)); INSERT INTO keyed VALUES (1);
        ALTER DATABASE postgres SET statement_timeout = 1;
        ALTER DATABASE postgres SET transaction_timeout = 1;
        ALTER DATABASE postgres SET default_transaction_read_only = on;
    """)
    site.run("backup_data")
    verdict = site.verify()["tuned-data"]
    assert verdict["result"] == "checked"
    assert "function inner_key(integer) does not exist" in verdict["limitation"]


def test_pasted_commands_of_the_first_release(site):
    def edited(kind):
        labels = pasted_labels(kind)
        labels[f"{LABEL}.dump"] += "echo done >&2\n"
        return labels

    unchanged = site.deploy("sqlite", "unchanged", pasted_labels("sqlite"))
    services = [
        unchanged,
        site.deploy("postgresql", "edited-below", edited("postgresql"), BELOW_THE_MOUNT),
        site.deploy("postgresql18", "edited-eighteen", edited("postgresql")),
        site.deploy("mariadb", "edited-maria", edited("mariadb"), *HEALTH_CHECK),
    ]
    report = " ".join(assert_round_trip(site, services, ["unchanged-data"]).readable().split())
    assert "Service unchanged has the example commands of release 1.0.0" in report
    assert "The dump command of service edited-maria copies only the database" in report
    site.host.docker("exec", services[-1].container().id, "healthcheck.sh")
