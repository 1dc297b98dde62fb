# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts of the recipes, run on temporary directories. The scenarios run them with the database servers."""

from __future__ import annotations

import contextlib
import io
import os
import random
import re
import shutil
import sqlite3
import subprocess
import tarfile

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.pasted_examples import guarded
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.recipes import RECIPES, assemble
from ansible_collections.quorate.swarm.tests.unit.pasted_examples import example
from ansible_collections.quorate.swarm.tests.unit.programs import needs, require

SQLITE = RECIPES["sqlite"]


class Container:
    """A shell with its tools, and one mount."""

    def __init__(self, directory, shell):
        require(shell)
        self.mount = directory / "the [mount]"
        self.mount.mkdir()
        self.shell, self.path = [shell], os.environ["PATH"]
        self.start = "set -e" if shell == "dash" else "set -eo pipefail"
        if shell == "busybox":
            tools = directory / "busybox"
            tools.mkdir()
            for applet in subprocess.check_output(["busybox", "--list"], text=True).split():
                (tools / applet).symlink_to(shutil.which("busybox"))
            self.shell, self.path = [tools / "sh"], f"{tools}:{self.path}"
            if b"-X" not in subprocess.run(["busybox", "tar", "--help"], capture_output=True, check=False).stderr:
                self.start += f'; tar() {{ {shutil.which("tar")} "$@"; }}'  # Debian's build, unlike Alpine's

    def run(self, script, stream=b"", **variables):
        variables = {"PATH": self.path, "QUORATE_SWARM_TARGETS": str(self.mount), **variables}
        argv = [*self.shell, "-c", f"{self.start}\n{script}"]
        return subprocess.run(argv, input=stream, env=variables, capture_output=True, check=False, timeout=60)

    def output(self, script, stream=b"", **variables):
        result = self.run(script, stream, **variables)
        assert result.returncode == 0, result.stderr.decode()
        return result.stdout

    def error(self, script, stream=b"", **variables):
        result = self.run(script, stream, **variables)
        assert result.returncode != 0
        return result.stderr.decode()

    def empty(self):
        shutil.rmtree(self.mount)
        self.mount.mkdir()

    def files(self):
        """Mode, owner, and the content or the link's target, by path."""
        found = {}
        for path in self.mount.rglob("*"):
            status = path.lstat()
            content = os.readlink(path) if path.is_symlink() else path.read_bytes() if path.is_file() else None
            found[str(path.relative_to(self.mount))] = (status.st_mode, status.st_uid, status.st_gid, content)
        return found


@pytest.fixture(params=["dash", "bash", "busybox"])
def container(request, tmp_path):
    return Container(tmp_path, request.param)


@pytest.fixture
def dash(tmp_path):
    return Container(tmp_path, "dash")


def database(path, rows=1):
    """An open connection, so that the rows are only in the write-ahead log."""
    path.parent.mkdir(parents=True, exist_ok=True)
    connection = sqlite3.connect(path, isolation_level=None)
    connection.execute("PRAGMA synchronous = OFF")
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("CREATE TABLE notes (text)")
    connection.execute("BEGIN")
    connection.executemany("INSERT INTO notes VALUES (?)", [("x" * 1000,)] * rows)
    connection.execute("COMMIT")
    return connection


def rows_in(path):
    with contextlib.closing(sqlite3.connect(path)) as connection:
        return connection.execute("SELECT count(*) FROM notes").fetchone()[0]


@needs("sqlite3")
def test_sqlite_brings_back_every_database_and_every_other_file(container):
    databases = {"app.db": 1200, "a/[b]*": 2, "a/ends with a space ": 3, "back\\slash 'and' \"quotes\"": 4}
    # A careless pattern for a database would match most of these.
    others = ["a/b", "a/bc", "a/app.db", "app.db-wal.old", ".hidden", "new\nline", "a/ends with a space"]
    with contextlib.ExitStack() as opened:
        for name, rows in databases.items():
            opened.enter_context(contextlib.closing(database(container.mount / name, rows)))
        for number, name in enumerate(others):
            (container.mount / name).write_bytes(random.Random(number).randbytes(512 * number))
        (container.mount / "link").symlink_to("/run/secrets/key")
        (container.mount / "empty").mkdir(mode=0o700)
        for name, mode in (("app.db", 0o640), ("a", 0o2750), (".hidden", 0o400)):
            if os.geteuid() == 0:
                os.chown(container.mount / name, 1234, 4321)
            (container.mount / name).chmod(mode)
        before = container.files()
        dump = container.output(SQLITE.script("dump"))

    container.empty()
    container.output(SQLITE.script("restore"), dump)

    after = container.files()
    assert before.keys() - after.keys() == {f"{name}-{log}" for name in databases for log in ("wal", "shm")}
    for name, found in after.items():
        compared = 3 if name in databases else 4
        assert found[:compared] == before[name][:compared], name
    assert {name: rows_in(container.mount / name) for name in databases} == databases
    container.output(SQLITE.script("check"))


@pytest.mark.parametrize("size", [0, 8 * 2**20 - 1536, 9 * 2**20 + 1])
def test_a_record_of_files_leaves_the_rest_of_the_stream_unread(container, size):
    (container.mount / "file").write_bytes(random.Random(size).randbytes(size))
    before = container.files()
    dump = container.output(assemble("sending") + "send_files $targets; echo next; echo rest")
    container.empty()
    restore = assemble("receiving") + "receive_files; require_record next; cat"
    assert container.output(restore, dump) == b"rest\n"
    assert container.files() == before
    assert container.error(restore, dump[:-12])


def test_a_link_to_nowhere_is_archived(container):
    (container.mount / "server.crt").symlink_to("/run/secrets/none")
    before = container.files()
    dump = container.output(assemble("sending") + 'send_files "$targets/server.crt"; echo next')
    container.empty()
    container.output(assemble("receiving") + "receive_files", dump)
    assert container.files() == before


def test_an_archive_that_fails_fails_the_dump(container):
    script = assemble("sending") + 'send_files "$targets/missing"'
    assert "Could not archive the files beside the database" in container.error(script)


@pytest.mark.parametrize(
    ("messages", "is_good"),
    [
        (["./app.db-journal: No such file or directory", "error exit delayed from previous errors"], True),
        (["can't open './key': Permission denied", "error exit delayed from previous errors"], False),
        (["short read"], False),
        ([], False),
    ],
)
def test_of_the_errors_of_busybox_tar_only_a_vanished_file_is_accepted(dash, messages, is_good):
    """The messages are those of archival/tar.c and libbb/recursive_action.c."""
    task_results = "".join(f'echo "tar: {message}" >&2; ' for message in messages)
    tar = f"tar() {{ case $1 in --*) echo BusyBox -X ;; *) {task_results} return 1 ;; esac; }}\n"
    assert (dash.run(tar + assemble("sending") + "send_files $targets").returncode == 0) is is_good


def test_a_variable_or_its_file_is_read(dash, tmp_path):
    (tmp_path / "secret").write_text("from $the file\n")
    script = assemble("sending") + "setting FIRST SECOND"
    assert dash.output(script, FIRST="-n *", SECOND="no") == b"-n *\n"
    assert dash.output(script, SECOND_FILE=str(tmp_path / "secret")) == b"from $the file\n"
    assert dash.output(script) == b""


@pytest.mark.parametrize("command", ["dump", "check"])
@needs("sqlite3")
def test_sqlite_fails_without_a_database(container, command):
    (container.mount / "app.db").write_bytes(bytes(4096))
    assert "There is no SQLite database" in container.error(SQLITE.script(command))


@needs("sqlite3")
def test_the_sqlite_check_fails_without_tables_or_with_one_damaged_database(dash):
    with contextlib.closing(database(dash.mount / "app.db")) as connection:
        connection.execute("DROP TABLE notes")
    assert "no tables" in dash.error(SQLITE.script("check"))
    database(dash.mount / "second", rows=100).close()
    with (dash.mount / "second").open("r+b") as file:
        file.seek(8192)
        file.write(b"\x55" * 8192)
    assert "second is damaged" in dash.error(SQLITE.script("check"))


@needs("sqlite3")
def test_a_dump_that_is_cut_off_or_foreign_is_not_restored(dash):
    database(dash.mount / "app.db", rows=100).close()
    dump = dash.output(SQLITE.script("dump"))
    dash.empty()
    assert "ends early" in dash.error(SQLITE.script("restore"), dump[:50000])
    assert "not made by the recipe mariadb" in dash.error(RECIPES["mariadb"].script("restore"), dump)


#: The lines of mariadb-backup 11.8 about its locks. InnoDB tables are sent during the stage START, which blocks no write.
STAGES = """\
[00] 2026-01-31 23:00:00 Starting BACKUP STAGE START
[00] 2026-01-31 23:00:00 Acquiring BACKUP LOCKS...
[00] 2026-01-31 23:59:00 Finished BACKUP STAGE START
[00] 2026-01-31 23:59:00 Starting BACKUP STAGE FLUSH
[00] 2026-01-31 23:59:05 Acquired locks for BACKUP STAGE FLUSH
[00] 2026-02-01 00:00:58 Finished BACKUP STAGE FLUSH
[00] 2026-02-01 00:00:59 Executing BACKUP STAGE END
[00] 2026-02-01 00:00:59 All tables unlocked
"""
#: Those of older versions (extra/mariabackup/backup_mysql.cc, lock_tables and unlock_all).
ONE_STAGE = "[00] 2026-01-31 23:00:00 Acquiring BACKUP LOCKS...\n[00] 2026-01-31 23:00:07 All tables unlocked\n"


@pytest.mark.parametrize(
    ("log", "seconds"),
    [(STAGES, ["119"]), (ONE_STAGE, ["7"]), ("other words\n", []), (ONE_STAGE.replace("2026", "year"), [])],
    ids=["stages", "one stage", "unknown lines", "unknown times"],
)
def test_the_time_of_mariadbs_locks_is_read_from_its_log(container, log, seconds):
    script = assemble("sending", "mariadb_locks") + """with_lock_time sh -c 'printf %s "$LOG" >&2; echo stream'"""
    result = container.run(script, LOG=log)
    assert (result.returncode, result.stdout) == (0, b"stream\n") and result.stderr.decode().startswith(log)
    assert re.findall(r"blocked writes: (\S+) s", result.stderr.decode()) == seconds


def test_a_failure_of_mariadb_backup_fails_the_dump(container):
    script = assemble("sending", "mariadb_locks") + "with_lock_time sh -c 'printf denied >&2; exit 1'"
    assert container.error(script) == "denied\n"


def test_postgresql_outside_the_mount_is_not_dumped(dash, tmp_path):
    (tmp_path / "pgdata").mkdir()
    (tmp_path / "pgdata/postmaster.pid").write_text("1\n")
    (dash.mount / "link").symlink_to(tmp_path / "pgdata")
    script = "pg_basebackup() { :; }; psql() { :; }\n" + RECIPES["postgresql"].script("dump")
    assert "is not on the mounts that are backed up" in dash.error(script, PGDATA=str(dash.mount / "link"))
    assert "No PostgreSQL server runs in PGDATA" in dash.error(script, PGDATA=str(dash.mount))


@pytest.mark.parametrize("recipe", ["mariadb", "postgresql"])
def test_the_error_in_an_unofficial_image_says_to_remove_the_recipe(dash, tmp_path, recipe):
    """Bitnami's PostgreSQL sets no PGDATA, and linuxserver's MariaDB refuses root's password on the socket."""
    programs = tmp_path / "unofficial"
    programs.mkdir()
    for name in ("mariadb", "mariadb-backup", "pg_basebackup", "pidof", "psql"):
        (programs / name).symlink_to(shutil.which("false"))
    assert "remove the recipe" in dash.error(f"PATH={programs}:$PATH\n" + RECIPES[recipe].script("dump"))


def base_backup():
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for name in ("PG_VERSION", "global/pg_control"):
            member = tarfile.TarInfo(name)
            member.size = 3
            archive.addfile(member, io.BytesIO(b"17\n"))
    return stream.getvalue()


@pytest.mark.parametrize("script", ['tar -xf - -C "$PGDATA"; exit', 'mkdir -p "$PGDATA"; exec tar -xf - -C "$PGDATA"'])
def test_an_edited_postgresql_example_restores_into_the_pgdata_of_the_service(container, script):
    pgdata = container.mount / "18/docker"
    container.output(guarded(script, is_pgdata_known=True), base_backup(), PGDATA=str(pgdata))
    assert (pgdata / "PG_VERSION").read_text() == "17\n"


def test_an_edited_postgresql_example_fails_if_the_service_would_not_find_the_database(dash, tmp_path):
    script = guarded('tar -xf - -C "$QUORATE_SWARM_TARGETS" # /var/lib/postgresql/data', is_pgdata_known=True)
    assert "left no database" in dash.error(script, base_backup(), PGDATA=str(dash.mount / "pgdata"))
    assert "is not on the mounts" in dash.error(script, base_backup(), PGDATA=str(tmp_path / "elsewhere"))


@pytest.mark.parametrize("missing", [0, 100, 8192])
@needs("sqlite3")
def test_the_sqlite_example_restores_only_a_whole_database(dash, tmp_path, missing):
    database(tmp_path / "original", rows=100).close()
    content = (tmp_path / "original").read_bytes()
    dash.mount = tmp_path / "data"
    dash.mount.mkdir()
    script = guarded(example("sqlite")["restore"].replace("/data", str(dash.mount)), is_pgdata_known=True)
    result = dash.run(script, content[: len(content) - missing])
    assert (result.returncode != 0, b"ends early" in result.stderr) == (missing > 0, missing > 0)


def library(path, schema):
    """A database with the table notes, and a table that needs code of the application. Returns the root page of each."""
    with contextlib.closing(database(path, 50)) as connection:
        connection.create_collation("own", lambda one, other: (one > other) - (one < other))
        connection.create_function("folded", 1, str.lower, deterministic=True)
        connection.executescript(f"CREATE TABLE [it's] {schema}; INSERT INTO [it's] VALUES ('a'), ('b')")
        return dict(connection.execute("SELECT name, rootpage FROM sqlite_master"))


OWN_COLLATION = "(a TEXT COLLATE own UNIQUE)"


@pytest.mark.parametrize(
    "schema", [OWN_COLLATION, "(a); CREATE INDEX i ON [it's] (folded(a))", "(a COLLATE own PRIMARY KEY) WITHOUT ROWID"]
)
@needs("sqlite3")
def test_the_sqlite_check_names_a_table_that_needs_the_application(container, schema):
    library(container.mount / "app.db", schema)
    (line,) = container.output(SQLITE.script("check")).decode().splitlines()
    assert line.startswith("quorate.swarm limited check: table 'it''s' of ")


@pytest.mark.parametrize("table", ["notes", "it's"])
@needs("sqlite3")
def test_the_limited_sqlite_check_finds_damage(dash, table):
    pages = library(dash.mount / "app.db", OWN_COLLATION)
    with (dash.mount / "app.db").open("r+b") as file:
        file.seek((pages[table] - 1) * 4096)
        file.write(b"U" * 4096)
    assert "is damaged" in dash.error(SQLITE.script("check"))


def test_a_recipe_may_open_as_many_files_as_the_hard_limit_allows(container):
    assert container.output(f"ulimit -n 900; ulimit -Sn 100\n{assemble()}\nulimit -Sn") == b"900\n"
