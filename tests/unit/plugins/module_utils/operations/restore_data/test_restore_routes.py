# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The links and directories that lead to mounts, from their recording to their restore."""

from __future__ import annotations

import functools
import os
import shutil
import stat
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.routes import LocalPaths, walk
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.tests.unit.data_node import (
    Copies,
    DataNode,
    Link,
    actions,
    bind,
    files,
    volume,
    write,
)

APP = {"app/f": "top", "app/current": Link("releases/5"), "app/releases/5/public/f": "page"}
INBOX = {"disk/inbox/f": "scan", "inbox": Link("disk/inbox")}
CERTBOT = {
    "le/cli.ini": "settings",
    "le/archive/x/1.pem": "certificate",
    "le/live/x/cert.pem": Link("../../archive/x/1.pem"),
}
SHAPES = {
    "release": (APP, "app", "app/current/public"),
    "alias": (INBOX, "disk/inbox", "inbox"),
    "certbot": (CERTBOT, "le", "le/live/x/cert.pem"),
    "chain": ({**APP, "www": Link("app/current/public")}, "app", "www"),
}


@pytest.fixture
def node(tmp_path, api, monkeypatch, run_module):
    return DataNode(tmp_path, api, monkeypatch, run_module)


def route(path):
    return encode(LocalPaths().route_of(path))


@pytest.fixture
def lose(node, monkeypatch):
    """Write a tree, copy some of its paths, and delete it."""
    copies = Copies(monkeypatch)

    def run(tree, *names):
        write(node.srv, tree)
        snapshots = []
        for name in names:
            real = str((node.srv / name).resolve().relative_to(node.srv))
            inside = {path[len(real) + 1 :]: text for path, text in tree.items() if path.startswith(f"{real}/")}
            snapshots.append(copies.tree(bind(node.srv / name, route=route(node.srv / name)), tree.get(real, inside)))
        shutil.rmtree(node.srv)
        return snapshots

    return run


def mount_of(snapshot, **more):
    return {"source": snapshot["data"][0]["source"], "route": snapshot["data"][0]["route"], **more}


@pytest.mark.parametrize("name", ["www", "www/f", "up", "self/self/app", "absolute/..", "absent/f"])
def test_a_walk_ends_at_the_real_path(node, name):
    links = {"www": "app/current/public/", "up": "app/current/..", "self": ".", "absolute": node.srv / "www"}
    write(node.srv, {**APP, **{path: Link(target) for path, target in links.items()}})
    assert str(walk(node.srv / name, LocalPaths().link_at)[-1]) == os.path.realpath(node.srv / name)


def test_recording_does_not_touch_a_share(node, monkeypatch):
    node.mount(node.srv / "share", {"media": {}}, "nfs4")
    write(node.srv, {"media": Link("share/media")})
    touched = []
    for owner in (os, Path):
        monkeypatch.setattr(owner, "lstat", lambda path, real=owner.lstat: touched.append(Path(path)) or real(path))
    assert route(node.srv / "media") == []
    assert node.srv / "media" in touched and not any("share" in path.parts for path in touched)


@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize("kind", ["writers", "reversed", "optional", "reader"])
def test_links_return_as_planned(node, lose, shape, kind):
    tree, *names = SHAPES[shape]
    snapshots = [{**snapshot, "optional": kind == "optional"} for snapshot in lose(tree, *names)]
    options = {"required_paths": [str(node.srv / name) for name in names], "keep_going": True}
    if kind == "reversed":
        snapshots.reverse()
    if kind == "reader":
        options["routes"] = [mount_of(snapshots.pop())]
    planned = node.restore(*snapshots, check=True, **options)
    assert not node.srv.exists()
    done = node.restore(*snapshots, **options)
    assert files(node.srv, everything=True) == tree
    assert planned["created_paths"] == done["created_paths"]
    for result in (planned, done):
        assert set(actions(result)) == {"restored"} and not result["missing_paths"] and not result["notes"]
    assert not node.restore(*snapshots, **options)["changed"]


@pytest.mark.parametrize("shape", SHAPES)
def test_links_return_in_the_steps_of_restore_data(node, lose, shape):
    snapshots = lose(*SHAPES[shape])
    for state in ("downloaded", "moved", "cleaned"):
        node.restore(*snapshots, state=state, existing="set_aside", resume=True)
    assert files(node.srv, everything=True) == SHAPES[shape][0]


@pytest.mark.parametrize("changes", range(0, 60, 7))
def test_a_killed_restore_is_finished(node, lose, changes):
    snapshots = lose(*SHAPES["chain"])
    node.killed_after(changes, functools.partial(node.restore, *snapshots))
    node.restore(*snapshots)
    assert files(node.srv, everything=True) == SHAPES["chain"][0]


def test_a_bound_volume_returns_behind_its_link_in_a_private_directory(node, lose):
    (node.srv / "disk").mkdir(mode=0o710, parents=True)
    (snapshot,) = lose(INBOX, "inbox")
    snapshot["data"][0].update(volume("inbox", node.srv / "inbox"))
    node.restore(snapshot)
    assert files(node.srv) == INBOX and stat.S_IMODE((node.srv / "disk").stat().st_mode) == 0o710


@pytest.mark.parametrize("own", [{}, Link("elsewhere")])
@pytest.mark.parametrize(
    ("shape", "link", "consequence"), [("alias", "inbox", "no longer shares"), ("release", "app/current", "Neither")]
)
def test_the_plan_names_an_entry_in_place_of_a_link_with_a_remedy(node, lose, own, shape, link, consequence):
    snapshots = lose(*SHAPES[shape])
    write(node.srv, {link: own})
    planned = node.restore(*snapshots, check=True)
    would_hide_data = (shape, own) == ("alias", {})
    (note,) = [planned["msg"].rstrip(".")] if would_hide_data else planned["notes"]
    assert consequence in note
    subprocess.run(note.partition("before the restore: ")[2], shell=True, check=True)
    assert actions(node.restore(*snapshots)) == ["restored"] * 2 and files(node.srv) == SHAPES[shape][0]


def test_a_single_mount_follows_the_link_of_the_new_host_without_a_warning(node, lose):
    snapshots = lose(INBOX, "inbox")
    write(node.srv, {"inbox": Link("larger")})
    assert not node.restore(*snapshots)["notes"]
    assert files(node.srv) == {"inbox": "larger", "larger/f": "scan"} and not (node.srv / "disk").exists()


def test_a_new_link_does_not_cause_other_content_to_be_replaced(node, lose):
    snapshots = lose(INBOX, "inbox")
    write(node.srv, {"disk/inbox/f": "unrelated"})
    node.restore(*snapshots, existing="set_aside")
    assert files(node.srv, everything=True) == {"disk/inbox/f": "unrelated", "inbox/f": "scan"}


def test_a_disposable_directory_returns_empty_and_an_existing_one_stays(node, lose):
    cache = node.srv / "disk/inbox"
    cache.mkdir(mode=0o710, parents=True)
    routes = [mount_of(*lose(INBOX, "inbox"), disposable=True)]
    planned = node.restore(routes=routes, required_paths=[str(node.srv / "inbox")], check=True)
    assert planned["created_paths"] == {str(node.srv / "inbox"): "disk/inbox", str(cache): ""}
    assert not planned["missing_paths"] and not node.srv.exists()
    assert node.restore(routes=routes)["changed"]
    assert os.listdir(node.srv / "inbox") == [] and stat.S_IMODE(cache.stat().st_mode) == 0o710
    cache.chmod(0o700)
    assert not node.restore(routes=routes)["changed"] and stat.S_IMODE(cache.stat().st_mode) == 0o700


def test_the_plan_names_a_former_mount_point_until_a_disk_is_there(node, lose):
    (snapshot,) = lose(INBOX, "inbox")
    snapshot["data"][0]["mount_point"] = str(node.srv / "disk")
    (note,) = node.restore(snapshot, check=True)["notes"]
    assert f"{node.srv}/disk was a separate file system" in note
    node.mount(node.srv / "disk")
    assert not node.restore(snapshot, check=True)["notes"]
