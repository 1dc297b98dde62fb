# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples for MySQL and MongoDB in docs/examples/data on real servers: backed up, verified and restored."""

from __future__ import annotations

import json

import pytest
import yaml
from helpers import databases
from helpers.databases import LABEL, PASSWORD, Writer
from helpers.runner import STATS

from quorate_lab import conda
from quorate_lab.databases import DATABASES
from quorate_lab.process import execute, wait_until

STACK_FILES = {"blog": "mysql.yml", "chat": "mongodb.yml"}

MYSQL_OBJECTS = """
SET NAMES utf8mb4;
CREATE USER blog IDENTIFIED BY 'of-the-blog'; GRANT ALL ON app.* TO blog;
CREATE TABLE `blog posts` (title TEXT, picture LONGBLOB) CHARSET utf8mb4;
INSERT INTO `blog posts` VALUES ('Grüße 🐳', REPEAT(X'00FF0D0A', 5000000));
CREATE TABLE `черновики` (title TEXT);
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


@pytest.fixture
def host(lab_factory):
    with lab_factory(managers=1, workers=0) as lab:
        manager = lab.host("m1")
        manager.docker("node", "update", "--label-add=db=true", "m1")
        manager.run(["docker", "secret", "create", "db_password", "-"], input=f"{PASSWORD}\n")
        yield manager


class Example:
    """A stack file of the examples, deployed with the lab's image, and the playbooks for its database."""

    def __init__(self, host, playbook, stack, kind, variables):
        self._playbook, self._variables = playbook, variables
        self.service = databases.Service(host.lab, f"{stack}_db", kind)
        content = yaml.safe_load((databases.RECIPES / STACK_FILES[stack]).read_text())
        content["services"]["db"]["image"] = DATABASES[kind].image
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

    def verify_and_restore(self, method):
        volume = self.verify()
        assert (volume["method"], volume["result"]) == (method, "checked")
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
    execute(["nsenter", f"--net={path}", str(python), "-"], input=MONGODB_CLIENT + script)


def test_mysql_with_commands_in_the_inventory(host, playbook, tmp_path):
    variables = yaml.safe_load((databases.RECIPES / "mysql_settings.yml").read_text())
    example = Example(host, playbook, "blog", "mysql", {**variables, "swarm_data_repository": str(tmp_path / "data")})
    original = example.service.container()
    as_root = ["docker", "exec", "-i", original.id, "sh", "-c", "MYSQL_PWD=$(password) mysql app"]
    host.run(as_root, input=MYSQL_OBJECTS)
    identity = original.assert_sound().identity
    with Writer(original, rate=5) as writer:
        commits = writer.wait_for_commits(3)
        example.run("backup_data")

    host.run(as_root, input="DROP USER blog; DROP DATABASE app;")
    assert "the database has no tables" in example.problem_of_a_new_backup(tmp_path / "emptied")

    example.verify_and_restore("dump")
    restored = example.service.container()
    assert restored.assert_sound(commits).identity == identity
    as_blog = ["docker", "exec", "-i", "--env=MYSQL_PWD=of-the-blog", restored.id, "mysql", "-Nublog", "app"]
    answers = host.run(as_blog, input=MYSQL_QUESTIONS).stdout
    assert answers.splitlines() == ["Grüße 🐳\t42", "1", "trimmed", "tidy\tENABLED"]
    without_password = host.run(["docker", "exec", restored.id, "mysql", "--user=root"], check=False)
    assert "Access denied" in without_password.stderr


@pytest.mark.parametrize("method", ["dump", "pause"])
def test_mongodb_with_commands_in_labels(host, playbook, tmp_path, method):
    example = Example(host, playbook, "chat", "mongodb", {"swarm_data_repository": str(tmp_path / "data")})
    run_pymongo(example.service, MONGODB_OBJECTS)
    if method == "pause":
        removals = [f"--label-rm={LABEL}.{command}" for command in ("dump", "restore")]
        host.docker("service", "update", "--no-resolve-image", *removals, "chat_db")
    example.run("backup_data")

    run_pymongo(example.service, 'login("root", PASSWORD).drop_database("chat")')
    if method == "dump":
        assert "the database has no collections" in example.problem_of_a_new_backup(tmp_path / "emptied")

    example.verify_and_restore(method)
    run_pymongo(example.service, MONGODB_ASSERTIONS)
