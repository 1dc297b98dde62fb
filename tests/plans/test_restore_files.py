# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of restore_files."""

from __future__ import annotations

import json

import pytest
from cases import DATA, RESTORE, data_of, point_files, swarm_with_data
from interpreter import Run
from test_plans import Site

pytestmark = pytest.mark.slow


@pytest.fixture
def site(tmp_path):
    """It has one recovery point, and its variables in C(options)."""
    site = Site(tmp_path, None)
    site.options = swarm_with_data(site)
    site.add_recovery_point(site.options)
    return site


def run(site, *, check=False, **options):
    variables = {f"restore_files_{name}": value for name, value in options.items()}
    return Run(site.world, "restore_files", {**site.options, **variables}, check=check)


def result(site, **options):
    done = run(site, **options)
    assert not done.failures
    return done.answers["quorate_restore_files"]


def restored(site):
    """The host and the content of each restored file."""
    hosts = (*site.world.hosts, "localhost")
    return [(host, file.read_text()) for host in hosts for file in site.world.root(host).rglob("*.restored-*/content")]


def edit_copy(site, name, **fields):
    (file,) = point_files(site.controller)
    snapshot = json.loads(file.read_text())
    manifest = json.loads(snapshot["files"]["manifest.json"])
    next(each for each in manifest["copies"] if each["source"] == name).update(fields)
    snapshot["files"]["manifest.json"] = json.dumps(manifest)
    file.write_text(json.dumps(snapshot))


def test_it_lists_copies_and_files_without_any_node(site):
    for host in site.world.hosts.values():
        host["unreachable"] = "it is off"
    assert result(site)["sources"] == ["db", "queue-1", "queue-2"]
    assert [each["path"] for each in result(site, source="volume/queue-1")["files"]] == [".", "content"]
    assert "1 of 2 entries" in "".join(run(site, source="queue-1", max_entries=1).lines)
    assert "restore_files_host=HOST" in run(site, source="queue-1", as_volume=True).failures["m1"]


@pytest.mark.parametrize(("given", "host"), [("", "w1"), ("M3", "m3"), ("localhost", "localhost")])
def test_the_files_go_to_their_node_unless_another_host_is_named(site, given, host):
    options = {"source": "queue-2", "directory": "/srv/out", "host": given}
    assert "Will restore" in "".join(run(site, check=True, **options).lines) and not restored(site)
    done = run(site, **options)
    assert (restored(site), data_of(site)) == ([(host, "second queue")], DATA)
    assert ("former owners" in "".join(done.lines)) == (host == "localhost")


def test_a_dump_is_built_by_its_restore_command_or_written_as_it_is(site):
    assert result(site, source="db", directory="/srv/out", raw_dump=True)["path"].endswith(".dump")
    assert "commands" not in site.world.hosts["w1"]
    found = result(site, source="service/db", as_volume=True)
    assert found["volume"] == f"db.restored-{found['recovery_point']}"
    assert site.world.hosts["w1"]["commands"] == [RESTORE]


def test_a_missing_path_is_named_with_the_pattern_that_excluded_it(site):
    edit_copy(site, "queue-1", excludes=["*.log", "/cache"])
    said = run(site, source="queue-1", paths="cache/a, /b/cache").failures["m1"]
    assert "cache/a was excluded from the backup by the pattern /cache" in said
    assert "b/cache" in said and "b/cache was excluded" not in said


def test_the_user_chooses_among_the_copies_of_several_nodes(site):
    edit_copy(site, "queue-2", source="queue-1")
    assert "-e swarm_data_from=queue-1=w1" in run(site, source="queue-1", as_volume=True).failures["m1"]
    site.options["swarm_data_from"] = "queue-1=w1"
    result(site, source="queue-1", as_volume=True)
    assert restored(site) == [("w1", "second queue")]


def test_a_copy_that_no_task_used_gives_way(site):
    unused = {"service": "queue", "template": "queue-2", "target": "/data", "slots": []}
    edit_copy(site, "queue-1", source="queue-2", uses=[unused])
    result(site, source="queue-2", as_volume=True)
    assert restored(site) == [("w1", "second queue")]


def test_a_bind_mount_is_named_by_its_path_and_its_inner_copies_are_pointed_out(site):
    edit_copy(site, "queue-2", kind="bind mount", source="/srv/.my app", path="/srv/.my app", method="live")
    edit_copy(site, "db", kind="bind mount", source="/srv/.my app/db", path="/srv/.my app/db")
    said = "".join(run(site, source="/srv/.my app/", as_volume=True).lines)
    assert all(
        each in said
        for each in ("volume my_app.restored-", "app/db is inside bind mount /srv/.my app", "may be inconsistent")
    )


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"source": "other"}, "Name one of: db, queue-1, queue-2"),
        ({"source": "service/queue"}, "Name one of: queue-1, queue-2"),
        ({"source": "db,queue-1"}, "must name one"),
        ({"as_volume": True}, "must name one"),
        ({"source": "db"}, "it is a dump"),
        ({"source": "db", "directory": "/srv", "host": "localhost"}, "restore_files_raw_dump=true"),
        ({"source": "db", "as_volume": True, "raw_dump": True}, "writes one file"),
        ({"source": "queue-1", "directory": "/srv", "raw_dump": True}, "not a dump"),
        ({"source": "queue-1", "directory": "/srv", "as_volume": True}, "both set"),
        ({"source": "queue-1", "directory": "out"}, "it is relative"),
        ({"source": "queue-1", "as_volume": True, "host": "localhost"}, "needs a Docker host"),
        ({"source": "queue-1", "as_volume": True, "host": "m9"}, "no host m9"),
        ({"source": "queue-1", "paths": "../x"}, "contains .."),
        ({"source": "queue-1", "max_entries": 0}, "1 or more"),
    ],
)
def test_bad_input_is_refused(site, options, message):
    assert message in run(site, **options).failures["m1"]
    assert not restored(site)
