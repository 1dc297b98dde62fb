# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies with real restic and rclone. tests/plans/test_point_copy_runs.py has the decisions."""

from __future__ import annotations

import base64
import contextlib
import http.client
import shutil

import pytest

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.rclone_remote import (
    Remote,
    remote_of,
    with_working_key,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.relay import run_relay
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.server import address_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import copying
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import Catalog
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import (
    NARROW,
    WHOLE,
    as_a_node,
    recorded_tree,
    unpacked,
    with_password,
)
from ansible_collections.quorate.swarm.tests.unit.tree_listing import tree_of

pytestmark = needs("restic", "rclone")


def update(main, cluster_id, entry, directory, check_mode=False):
    source = copying.SourcePoints(Catalog(main), cluster_id, "", lambda: str(directory))
    settings = with_password(swarm_data_copies=[entry])
    (outcome,) = copying.update_copies(source, settings, takes_all=False, check_mode=check_mode).copies
    return outcome


def test_the_points_of_release_1_0_0_are_copied_and_read_through_the_relay(tmp_path, monkeypatch):
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    main = unpacked(tmp_path)
    outcome = update(main, Catalog(main).listed()[0].cluster_id, str(tmp_path / "copy"), tmp_path)
    assert (outcome.problems, outcome.copied) == ([], [NARROW, WHOLE])
    shutil.rmtree(main.location)

    copy = Catalog(Repository.parse(str(tmp_path / "copy"), settings=with_password()))
    (notes,) = (each for each in copy.read(copy.listed()[1]).copies if each.source == "notes")
    with run_relay(copy.repository, VOLUMES, "word") as relay:
        as_a_node(copy.repository, address_of(relay.port, "word")).restore_tree(notes.snapshot, tmp_path / "restored")
    assert tree_of(tmp_path / "restored" / notes.entry) == recorded_tree(WHOLE, "notes")


def test_the_relay_passes_on_only_reads_of_the_volumes_with_its_password(tmp_path):
    with run_relay(unpacked(tmp_path), VOLUMES, "word") as relay:

        def status(verb, path, login=b"node:word"):
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", relay.port)) as connection:
                connection.request(verb, path, headers={"Authorization": f"Basic {base64.b64encode(login).decode()}"})
                return connection.getresponse().status

        assert [status("GET", "/config"), status("GET", "/config", b"node:guess")] == [200, 401]
        assert [status("GET", "/../points/config"), status("GET", f"/data/{'0' * 64}")] == [404, 404]
        assert [status("DELETE", "/config"), status("POST", f"/locks/{'0' * 64}")] == [403, 403]


@pytest.mark.parametrize(
    ("of_nodes", "key", "warnings"),
    [
        ({"node_environment": {"ACCESS_KEY": "same"}}, "other", []),
        ({"node_environment": {"ACCESS_KEY": "same"}}, "same", ["same credentials"]),
        ({"environment": {"ACCESS_KEY": "same"}}, "same", []),
    ],
)
def test_a_copy_that_would_not_serve_its_purpose_is_named(tmp_path, monkeypatch, of_nodes, key, warnings):
    monkeypatch.setattr(Catalog, "prepare", lambda catalog, **options: False)
    main = Repository.parse({"repository": "s3:host/first", "password": "p", **of_nodes})
    entry = {"repository": "s3:host/second", "password": "p", "environment": {"ACCESS_KEY": key}}
    lines = update(main, "blue", entry, tmp_path, check_mode=True).lines
    assert all(words in line for words, line in zip(warnings, lines, strict=True))


@pytest.mark.parametrize(
    ("address", "path", "settings"),
    [
        ("s3:http://host:9000/bucket/a", "bucket/a/volumes", {"ENDPOINT": "http://host:9000"}),
        ("s3:host/bucket", "bucket/volumes", {"ENDPOINT": "https://host"}),
        ("s3:s3.amazonaws.com/bucket", "bucket/volumes", {"PROVIDER": "AWS", "ENDPOINT": None}),
        ("s3:s3.eu-west-1.amazonaws.com/bucket", "bucket/volumes", {"REGION": "eu-west-1"}),
        ("sftp:me@host:/srv/a", "/srv/a/volumes", {"USER": "me", "HOST": "host"}),
        ("sftp://me@host:2222//srv/a", "/srv/a/volumes", {"PORT": "2222"}),
        ("sftp://me@host/a", "a/volumes", {"USER": "me"}),
        ("b2:bucket", "bucket/volumes", {"TYPE": "b2", "ACCOUNT": "id", "KEY": "b2 key"}),
        ("b2:bucket:a/b", "bucket/a/b/volumes", {"HARD_DELETE": "true"}),
        ("azure:box:/", "box/volumes", {"SAS_URL": "https://me.blob.core.windows.net/box?sig=1", "ACCOUNT": None}),
        ("gs:bucket:/a", "bucket/a/volumes", {"TYPE": "gcs", "SERVICE_ACCOUNT_FILE": "/gs.json"}),
        ("swift:box:/a", "box/a/volumes", {"TYPE": "swift", "ENV_AUTH": "true"}),
    ],
)
def test_the_forms_of_addresses_in_restics_manual_are_translated_for_rclone(address, path, settings):
    environment = {"B2_ACCOUNT_ID": "id", "B2_ACCOUNT_KEY": "b2 key", "GOOGLE_APPLICATION_CREDENTIALS": "/gs.json"}
    environment.update(AZURE_ACCOUNT_NAME="me", AZURE_ACCOUNT_SAS="?sig=1")
    remote = remote_of(
        Repository.parse({"repository": address, "password": "p", "environment": environment}), "volumes"
    )
    assert remote.path == f"backend:{path}"
    assert {name: remote.environment.get(f"RCLONE_CONFIG_BACKEND_{name}") for name in settings} == settings


def test_a_copy_that_the_relay_cannot_read_does_not_count_as_checked(tmp_path, monkeypatch):
    main = unpacked(tmp_path)
    monkeypatch.setenv("RESTIC_CACHE_DIR", str(tmp_path / "cache"))
    (tmp_path / "rclone").symlink_to(shutil.which("false"))
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    (problem,) = update(main, "a swarm without points", str(tmp_path / "copy"), tmp_path).problems
    assert "as a restore would: rclone has ended" in problem


@pytest.mark.parametrize("working", ["first", "second", ""])
def test_each_key_and_then_the_agent_is_tried(tmp_path, working):
    (tmp_path / "rclone").write_text(f'#!/bin/sh\n[ "$RCLONE_CONFIG_BACKEND_KEY_FILE" = "{working}" ]\n')
    (tmp_path / "rclone").chmod(0o755)
    remote = with_working_key(Remote("backend:", {"PATH": str(tmp_path)}, ["first", "second", ""]))
    assert remote.environment["RCLONE_CONFIG_BACKEND_KEY_FILE"] == working
