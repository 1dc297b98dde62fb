# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The recipes for MySQL and MongoDB on real servers, and the commands that users have pasted from release 1.5.0."""

from __future__ import annotations

import json
import os

import pytest
import yaml
from helpers import databases
from helpers.backup import meanwhile
from helpers.data import replace_in_place
from helpers.databases import LABEL, PASSWORD, Writer, recipe_labels
from helpers.runner import STATS

from quorate_lab import conda
from quorate_lab.databases import DATABASES
from quorate_lab.process import execute, wait_until

MYSQL = recipe_labels("mysql")

MYSQL_OBJECTS = """
SET NAMES utf8mb4;
CREATE USER blog IDENTIFIED BY 'of-the-blog'; GRANT ALL ON app.* TO blog;
CREATE TABLE `blog posts` (title TEXT, picture LONGBLOB) CHARSET utf8mb4;
INSERT INTO `blog posts` VALUES ('Grüße 🐳', REPEAT(X'00FF0D0A', 5000000));
CREATE TABLE `черновики` (title TEXT, author INT, KEY (author));
CREATE DEFINER=blog FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
CREATE DEFINER=blog VIEW a_titles AS SELECT title, twice(21) AS answer FROM `blog posts`;
CREATE DEFINER=blog VIEW b_titles AS SELECT * FROM a_titles;
CREATE DEFINER=blog TRIGGER trimmed BEFORE INSERT ON `blog posts` FOR EACH ROW SET NEW.title = TRIM(NEW.title);
CREATE DEFINER=blog EVENT tidy ON SCHEDULE EVERY 1 DAY DO DELETE FROM filler;
"""
MYSQL_QUESTIONS = """
SET NAMES utf8mb4;
SELECT * FROM b_titles;
SELECT picture = REPEAT(X'00FF0D0A', 5000000) FROM `blog posts`;
SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'app';
SELECT event_name, status FROM information_schema.events;
"""

MONGODB_CLIENT = f"""
import pymongo
def login(user=None, password=None, source="admin"):
    return pymongo.MongoClient("127.0.0.1", username=user, password=password, authSource=source)
PASSWORD = {PASSWORD!r}
MESSAGES = [dict(_id=n, text=f"Grüße {{n}}", picture=bytes(range(256))) for n in range(5000)]
RULE = dict(author={{"$exists": True}})
"""
MONGODB_OBJECTS = """
login().admin.command("createUser", "root", pwd=PASSWORD, roles=["root"])
chat = login("root", PASSWORD).chat
chat.command("createRole", "member", privileges=[], roles=["readWrite"])
chat.command("createUser", "chat", pwd="of-the-chat", roles=["member"])
chat.messages.insert_many(MESSAGES)
chat.messages.create_index("text", unique=True)
chat.command("collMod", "messages", validator=RULE, writeConcern=dict(j=True))
"""
MONGODB_ASSERTIONS = """
messages = login("chat", "of-the-chat", "chat").chat.messages
assert list(messages.find().sort("_id")) == MESSAGES
assert messages.index_information()["text_1"]["unique"]
assert messages.options()["validator"] == RULE
"""
#: Two writes that only a copy of one moment has in step. It prints the last number before the file `began` appears.
MONGODB_WRITER = """
import itertools, pathlib
chat, began, last = login("root", PASSWORD).chat, pathlib.Path({began!r}), 0
for number in itertools.count(1):
    chat.debits.insert_one(dict(_id=number))
    chat.credits.insert_one(dict(_id=number))
    if not began.exists():
        last = number
        began.with_name("writing").touch()
    elif began.with_name("ended").exists():
        break
print(last)
"""
MONGODB_LEDGER = """
chat = login("root", PASSWORD).chat
debits, credits = ([row["_id"] for row in rows.find().sort("_id")] for rows in (chat.debits, chat.credits))
assert credits == list(range(1, len(credits) + 1)) and len(credits) >= {acknowledged}
assert debits in (credits, [*credits, len(credits) + 1])
"""


@pytest.fixture
def host(lab_factory):
    with lab_factory(managers=1, workers=0) as lab:
        manager = lab.host("m1")
        manager.docker("node", "update", "--label-add=db=true", "m1")
        manager.run(["docker", "secret", "create", "db_password", "-"], input=f"{PASSWORD}\n")
        yield manager


class Example:
    """A stack file of the examples, deployed with the lab's image, and the playbooks for its database."""

    def __init__(self, host, playbook, stack, kind, variables, labels=None):
        self._playbook, self._variables = playbook, variables
        self.service = databases.Service(host.lab, f"{stack}_db", kind)
        content = yaml.safe_load((databases.RECIPES / f"{kind}.yml").read_text())
        content["services"]["db"]["image"] = DATABASES[kind].image
        if labels is not None:
            content["services"]["db"]["deploy"]["labels"] = labels
        databases.load([host], kind)
        host.run(["docker", "stack", "deploy", "--resolve-image=never", "-c", "-", stack], input=json.dumps(content))

    def run(self, name, *, fails=False, **variables):
        run = self._playbook(self.service.lab, name, {**self._variables, **variables}, check_rc=False, env=STATS)
        assert (run.rc != 0) is fails, run.readable()[-4000:]
        assert PASSWORD not in run.stdout
        return run

    def verify(self, **variables):
        run = self.run("verify_backup", verify_backup_host="m1", **variables)
        (volume,) = run.stats["quorate_verify_backup"]["data"]
        return volume

    def verify_and_restore(self, method, *, on_a_new_host):
        volume = self.verify()
        assert (volume["method"], volume["result"]) == (method, "checked")
        if on_a_new_host:
            replace_in_place(self.service.lab, ["m1"])
            self.run("restore", swarm_recovery_point="latest", restore_confirmed=True)
        else:
            self.run("restore_data", restore_data=f"service/{self.service.name}", restore_data_confirmed=True)

    def problem_of_a_new_backup(self, repository):
        """In another repository, where no earlier point makes the backup suspect."""
        self.run("backup_data", swarm_data_repository=str(repository))
        return self.verify(fails=True, swarm_data_repository=str(repository))["problem"]


def run_pymongo(service, script):
    """Run Python in the network namespace of the service's container."""
    python = conda.install(service.lab.files.home / "programs/pymongo", "pymongo=4") / "bin/python"
    wait_until(lambda: len(service.containers()) == 1, timeout=120, what="the container of MongoDB")
    (container,) = service.containers()
    namespace = container.host.docker("inspect", "--format={{.NetworkSettings.SandboxKey}}", container.id)
    path = f"/proc/{container.host.pid}/root{namespace.removeprefix('/var')}"
    return execute(["nsenter", f"--net={path}", str(python), "-"], input=MONGODB_CLIENT + script, timeout=600).stdout


@pytest.mark.parametrize("is_pasted", [False, True], ids=["recipe", "pasted"])
def test_mysql_returns_with_its_accounts_and_every_acknowledged_row(host, playbook, tmp_path, is_pasted):
    variables = {"swarm_data_repository": str(tmp_path / "data")}
    if is_pasted:
        variables |= yaml.safe_load((databases.PASTED_EXAMPLES / "mysql_settings.yml").read_text())
    example = Example(host, playbook, "blog", "mysql", variables, {} if is_pasted else None)
    original = example.service.container()
    other_files = "cd /var/lib/docker/volumes/blog_data/_data; cat notes/report.CSV ca.pem"
    host.run("cd /var/lib/docker/volumes/blog_data/_data; mkdir notes; echo text >notes/report.CSV")
    files = host.run(other_files).stdout
    as_root = ["docker", "exec", "-i", original.id, "sh", "-c", "MYSQL_PWD=$(password) mysql app"]
    host.run(as_root, input=MYSQL_OBJECTS)
    if not is_pasted:
        key = "SET restrict_fk_on_non_standard_key = OFF; CREATE TABLE tags (author INT, FOREIGN KEY (author) REFERENCES `черновики` (author));"
        host.run(as_root, input=f"SET NAMES utf8mb4; {key}")
    identity = original.assert_sound().identity
    with Writer(original, rate=5) as writer:
        commits = writer.wait_for_commits(3)
        example.run("backup_data")

    host.run(as_root, input="DROP USER blog; DROP DATABASE app;")
    assert "has no tables" in example.problem_of_a_new_backup(tmp_path / "emptied")

    example.verify_and_restore("dump", on_a_new_host=not is_pasted)
    restored = example.service.container()
    host = restored.host
    assert is_pasted or host.run(other_files).stdout == files
    assert restored.assert_sound(commits).identity == identity
    as_blog = ["docker", "exec", "-i", "--env=MYSQL_PWD=of-the-blog", restored.id, "mysql", "-Nublog", "app"]
    answers = host.run(as_blog, input=MYSQL_QUESTIONS).stdout
    assert answers.splitlines() == ["Grüße 🐳\t42", "1", "trimmed", "tidy\tENABLED"]
    without_password = host.run(["docker", "exec", restored.id, "mysql", "--user=root"], check=False)
    assert "Access denied" in without_password.stderr


def test_the_layouts_of_mysql(host, playbook, tmp_path):
    arguments = [
        "mysqld",
        "--datadir=/var/lib/mysql",
        "--socket=/tmp/own.sock",
        "--lower-case-table-names=1",
        "--innodb-page-size=8192",
    ]
    own = ["--user=mysql", f"--env=MYSQL_ROOT_PASSWORD={PASSWORD}"]
    services = [
        databases.deploy(host, "mysql", name, labels=labels, options=own, command=arguments, tasks=None)
        for name, labels in {"dumped": MYSQL, "paused": recipe_labels("mysql", "pause")}.items()
    ]
    containers = [service.container() for service in services]
    containers[0].sql("CREATE TABLE Posts (n INT) ENGINE=MyISAM; INSERT INTO Posts VALUES (7);")

    def run(name, **variables):
        variables["swarm_data_repository"] = str(tmp_path / "data")
        return playbook(host.lab, name, variables, check_rc=False, env=STATS)

    with Writer(containers[0], rate=5) as first, Writer(containers[1], rate=5) as second:
        commits = [first.wait_for_commits(3), second.wait_for_commits(3)]
        assert (backup := run("backup_data")).rc == 0, backup.readable()[-4000:]
    verdicts = run("verify_backup").stats["quorate_verify_backup"]["data"]
    assert sorted((each["method"], each["result"], each["problem"]) for each in verdicts) == [
        ("dump", "checked", ""),
        ("pause", "checked", ""),
    ]
    restore = run("restore_data", restore_data=["service/dumped", "service/paused"], restore_data_confirmed=True)
    assert restore.rc == 0, restore.readable()[-4000:]
    for service, last in zip(services, commits, strict=True):
        service.container().assert_sound(last)
    assert services[0].container().sql("SELECT n FROM POSTS") == "7"

    services[0].container().sql("CREATE TABLESPACE shared; CREATE TABLE placed (n INT) TABLESPACE shared;")
    services[1].container().sql(
        "SET cte_max_recursion_depth = 9000; INSERT INTO filler "
        "WITH RECURSIVE n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 5000) SELECT hex(random_bytes(512)) FROM n;"
    )
    damage(host, services[1], "paused-data/_data/app/filler.ibd")
    assert "shared is encrypted, a general tablespace" in " ".join(run("backup_data").readable().split())
    verdicts = {each["source"]: each for each in run("verify_backup").stats["quorate_verify_backup"]["data"]}
    assert "corrupt" in verdicts["paused-data"]["problem"].lower(), verdicts


def damage(host, service, pattern):
    """Stop a database, so that its log cannot repair anything, and overwrite the middle of the largest of these files."""
    host.docker("service", "scale", "--detach", f"{service.name}=0")
    wait_until(lambda: not service.containers(), timeout=120, what="the end of the task")
    files = host.docker_directory.glob(f"volumes/{pattern}")
    with max(files, key=lambda file: file.stat().st_size).open("r+b") as file:
        file.seek(os.fstat(file.fileno()).st_size // 5)
        file.write(b"\x55" * 65536)


def test_mongodb_returns_with_its_users_and_every_acknowledged_document(host, playbook, tmp_path):
    example = Example(host, playbook, "chat", "mongodb", {"swarm_data_repository": str(tmp_path / "data")})
    run_pymongo(example.service, "login().admin.command('ping')")
    assert "has no collections" in example.problem_of_a_new_backup(tmp_path / "empty")
    run_pymongo(example.service, MONGODB_OBJECTS)
    writer = MONGODB_WRITER.format(began=str(tmp_path / "began"))
    with meanwhile(lambda: run_pymongo(example.service, writer)) as acknowledged:
        try:
            wait_until((tmp_path / "writing").exists, timeout=60, what="the first documents")
            (tmp_path / "began").touch()
            example.run("backup_data")
        finally:
            (tmp_path / "began").touch()
            (tmp_path / "ended").touch()
        ledger = MONGODB_LEDGER.format(acknowledged=int(acknowledged()))

    example.verify_and_restore("pause", on_a_new_host=True)
    run_pymongo(example.service, MONGODB_ASSERTIONS + ledger)

    damage(example.service.lab.host("m1"), example.service, "chat_data/_data/collection-*")
    assert "checksum" in example.problem_of_a_new_backup(tmp_path / "damaged")


def test_mongodb_with_pasted_commands_and_then_the_recipe(host, playbook, tmp_path):
    labels = yaml.safe_load((databases.PASTED_EXAMPLES / "mongodb.yml").read_text())["services"]["db"]["deploy"][
        "labels"
    ]
    example = Example(host, playbook, "chat", "mongodb", {"swarm_data_repository": str(tmp_path / "data")}, labels)
    run_pymongo(example.service, MONGODB_OBJECTS)
    example.run("backup_data")
    run_pymongo(example.service, 'login("root", PASSWORD).drop_database("chat")')
    example.verify_and_restore("dump", on_a_new_host=False)
    run_pymongo(example.service, MONGODB_ASSERTIONS)

    changes = [*(f"--label-rm={name}" for name in labels), f"--label-add={LABEL}.recipe=mongodb"]
    host.docker("service", "update", "--no-resolve-image", *changes, "chat_db")
    run_pymongo(example.service, 'login("root", PASSWORD).chat.later.insert_one(dict(_id=1))')
    example.run("backup_data")
    example.verify_and_restore("pause", on_a_new_host=False)
    run_pymongo(example.service, MONGODB_ASSERTIONS + 'assert login("root", PASSWORD).chat.later.find_one()')
