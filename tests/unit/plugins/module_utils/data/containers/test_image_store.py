# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import socket
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.data.containers import image_store as store

CONTAINERD = [["driver-type", "io.containerd.snapshotter.v1"]]


def found(tmp_path, status):
    info = {"DriverStatus": status, "Containerd": {"Address": "containerd.sock"}}
    return store.image_store(mock.Mock(info=lambda: info), tmp_path / "docker")


def test_the_store_is_where_the_process_behind_the_socket_keeps_its_database(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)  # the path of a socket has to be short
    database = tmp_path / "other disk/io.containerd.metadata.v1.bolt/meta.db"
    database.parent.mkdir(parents=True)
    with socket.socket(socket.AF_UNIX) as server, database.open("w"):
        server.bind("containerd.sock")
        server.listen()
        assert found(tmp_path, CONTAINERD) == tmp_path / "other disk"
        assert found(tmp_path, [["Backing Filesystem", "extfs"]]) == tmp_path / "docker"


def test_without_that_process_the_default_root_counts_if_it_exists(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(store, "_ROOT", tmp_path / "containerd")
    assert found(tmp_path, CONTAINERD) == tmp_path / "docker"
    (tmp_path / "containerd").mkdir()
    assert found(tmp_path, CONTAINERD) == tmp_path / "containerd"


def test_the_labels_of_containerd_name_the_repositories_of_an_image(monkeypatch):
    label = "containerd.io/distribution.source"
    listing = (
        "DIGEST\tSIZE\tAGE\tLABELS\nsha256:1\t895B\t2 seconds\t-\n"
        f"sha256:2\t400B\t2 days\t{label}.docker.io=library/a,b/c,containerd.io/gc.ref.content.l.0=sha256:1,{label}.hub=d\n"
    )
    monkeypatch.setattr(store, "run_program", lambda *arguments, **options: listing)
    assert store.source_repositories({"DriverStatus": CONTAINERD}) == {
        "sha256:1": [],
        "sha256:2": ["docker.io/library/a", "docker.io/b/c", "hub/d"],
    }


def test_without_ctr_no_origin_is_known(monkeypatch, tmp_path):
    monkeypatch.setenv("PATH", str(tmp_path))
    assert store.source_repositories({"DriverStatus": CONTAINERD}) == {}
