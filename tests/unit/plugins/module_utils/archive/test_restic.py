# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real restic, on repositories written by the released versions, behind a REST backend that can refuse or hang."""

from __future__ import annotations

import http.server
import io
import json
import os
import shutil
import subprocess
import threading
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic import Restic
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import OPEN_TIMEOUT
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic")

RELEASED = Path(__file__).parents[3] / "fixtures/released"
BLUE, GREEN = "swarm_blue_m1_20260101T020304Z.tar.gz", "swarm_green_g1_20260102T020304Z.tar.gz"
LIMIT = 120


class Handler(http.server.BaseHTTPRequestHandler):
    """Version 2 of restic's REST protocol."""

    def do_GET(self):
        files = self.server.files
        if self.path in self.server.refused:
            self.answer(403)
        elif self.path.endswith("/"):
            names = [name for name in files if name.startswith(self.path)]
            self.answer(
                200, json.dumps([{"name": Path(name).name, "size": len(files[name])} for name in names]).encode()
            )
        elif self.path not in files:
            self.answer(404)
        elif self.path.startswith("/data/") and self.server.on_data:
            self.server.on_data()
            self.server.ended.wait(LIMIT + 3)
            self.server.on_data = None
        else:
            first, last = self.headers.get("Range", "bytes=0-").partition("=")[2].split("-")
            self.answer(206 if last else 200, files[self.path][int(first) : int(last) + 1 if last else None])

    def do_HEAD(self):
        self.do_GET()

    def do_POST(self):
        content = self.rfile.read(int(self.headers["Content-Length"]))
        if not self.server.is_read_only:
            self.server.files[self.path] = content
        self.answer(403 if self.server.is_read_only else 200)

    def do_DELETE(self):
        self.server.files.pop(self.path, None)
        self.answer(200)

    def answer(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Type", "application/vnd.x.restic.rest.v2")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def log_message(self, *args):
        pass


class Backend(http.server.ThreadingHTTPServer):
    def __init__(self, directory):
        super().__init__(("127.0.0.1", 0), Handler)
        self.directory, self.files, self.ended = directory, {}, threading.Event()
        self.is_read_only = False
        self.refused = set()  # the paths that cannot be read
        self.on_data = None  # if set, it is called when data is requested, and that request hangs
        self.environment = {
            "PATH": os.environ["PATH"],
            "TZ": "UTC",
            "RESTIC_CACHE_DIR": str(directory / "cache"),
            "RESTIC_REPOSITORY": f"rest:http://127.0.0.1:{self.server_port}/",
            "RESTIC_PASSWORD": "fixture",
        }

    def open(self, commit="8abcfec"):
        subprocess.run(["tar", "-xf", RELEASED / commit / "restic/repository.tar.gz", "-C", self.directory], check=True)
        root = self.directory / "repository"
        self.files["/config"] = (root / "config").read_bytes()
        for path in filter(Path.is_file, root.glob("*/**/*")):
            self.files[f"/{path.relative_to(root).parts[0]}/{path.name}"] = path.read_bytes()
        return Restic(self.environment, timeout=LIMIT)

    def locks(self):
        return {name: content for name, content in self.files.items() if name.startswith("/locks/")}


@pytest.fixture
def backend(tmp_path):
    with Backend(tmp_path) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.ended.set()
        server.shutdown()


@pytest.fixture
def expire(monkeypatch):
    """A function that ends the time limit of the running command now."""
    actions, timer = [], threading.Timer

    def noted(seconds, action):
        assert seconds in (LIMIT, OPEN_TIMEOUT)
        actions[:] = [action]
        return timer(seconds, action)

    monkeypatch.setattr(threading, "Timer", noted)
    return lambda: actions and actions.pop()()


def content_of(restic, name):
    target = io.BytesIO()
    restic.read(name, target)
    return target.getvalue().decode()


@pytest.mark.parametrize("commit", ["1396835", "8abcfec"])
def test_a_released_repository_opens_even_when_it_is_read_only(backend, commit):
    restic, backend.is_read_only = backend.open(commit), True
    assert restic.archives() == [GREEN, BLUE]
    for snapshot in json.loads((RELEASED / commit / "restic/snapshots.json").read_text()):
        assert restic._snapshots[snapshot["name"]] == [snapshot["id"]]
        assert content_of(restic, snapshot["name"]) == f"content of {snapshot['name']}\n"


def test_new_snapshots_have_the_tags_and_times_of_released_ones(backend, tmp_path):
    (tmp_path / BLUE).write_text("again")
    backend.open("1396835").store(tmp_path / BLUE, "last2")
    command = ["restic", "snapshots", "--json", "--no-lock", "--tag", "swarm=blue"]
    listed = json.loads(subprocess.check_output(command, env=backend.environment))
    released = {each["id"] for each in json.loads((RELEASED / "1396835/restic/snapshots.json").read_text())}
    # restic lists snapshots of the same time in the order in which it happens to load them.
    new, old = sorted(listed, key=lambda each: each["id"] in released)
    assert (new["tags"], new["time"]) == ([*old["tags"], "series=last2"], old["time"])


def test_released_snapshots_have_no_series_and_an_unreadable_one_is_named(backend, tmp_path):
    restic, new = backend.open(), tmp_path / "swarm_blue_m1_20260103T020304Z.tar.gz"
    new.write_text("new")
    restic.store(new, "last8-daily7")
    assert restic.series("blue") == ({BLUE: "unrecorded", new.name: "last8-daily7"}, "")
    (snapshot,) = restic._snapshots[GREEN]
    backend.files[f"/snapshots/{snapshot}"] = backend.files[f"/snapshots/{snapshot}"][:100]
    shutil.rmtree(tmp_path / "cache")
    assert snapshot in restic.series("blue")[1]


def test_a_snapshot_that_was_cut_short_hides_no_newer_archive_and_leaves_no_trace(backend, tmp_path):
    restic = backend.open()
    restic.archives()
    path = f"/snapshots/{restic._snapshots[GREEN][0]}"
    shutil.rmtree(tmp_path / "cache")
    whole = backend.files[path]
    backend.files[path] = whole[:100]
    with pytest.raises(CopyFailed, match=f"may have a newer one. .*{BLUE}"):
        restic.all_archives()
    backend.files[path] = whole
    assert restic.all_archives() == [GREEN, BLUE]


def test_a_storage_that_refuses_reads_is_not_initialized(backend):
    restic = backend.open()
    before = dict(backend.files)
    backend.refused.add("/config")
    with pytest.raises(CopyFailed, match="The repository may well exist"):
        restic.prepare(initialize=True, check_mode=False)
    assert backend.files == before


@needs("rclone")
def test_a_not_found_of_rclone_needs_a_listing(backend, tmp_path):
    """This remote cannot be reached, for which rclone before 1.66 answers 404."""
    unreachable = {"RCLONE_CONFIG_FAR_TYPE": "webdav", "RCLONE_CONFIG_FAR_URL": "http://127.0.0.1:1/"}
    environment = {**backend.environment, **unreachable, "RCLONE_LOW_LEVEL_RETRIES": "1", "RCLONE_CONFIG": os.devnull}
    with pytest.raises(CopyFailed):
        Restic({**environment, "RESTIC_REPOSITORY": "rclone:far:"}, timeout=20).prepare(
            initialize=True, check_mode=True
        )
    new = Restic({**environment, "RESTIC_REPOSITORY": f"rclone:{tmp_path}/new"}, timeout=LIMIT)
    assert new.prepare(initialize=True, check_mode=True)


def test_reading_has_a_time_limit(backend, expire):
    restic, backend.on_data = backend.open(), expire
    with pytest.raises(CopyFailed, match=f"restic dump: it did not finish within {LIMIT} s"):
        restic.read(BLUE)


def test_a_prune_that_times_out_leaves_no_lock_and_its_lock_blocks_no_restore(backend, expire):
    restic, held = backend.open(), {}
    restic.archives()
    backend.on_data = lambda: (held.update(backend.locks()), expire())
    with pytest.raises(CopyFailed, match="restic forget: it did not finish within"):
        restic.remove([BLUE])
    assert held
    assert not backend.locks()
    backend.files.update(held)  # as after a power cut
    backend.on_data = None
    assert content_of(Restic(backend.environment, timeout=LIMIT), GREEN) == f"content of {GREEN}\n"
    restic.prepare(initialize=False, check_mode=False)
    assert not backend.locks()
