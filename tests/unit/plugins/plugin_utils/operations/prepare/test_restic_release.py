# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The download of restic, from a server on the loopback."""

from __future__ import annotations

import bz2
import functools
import hashlib
import http.server
import threading

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls import restic_release

PACKED = bz2.compress(b"program")
SHA256 = hashlib.sha256(PACKED).hexdigest()


@pytest.fixture(autouse=True)
def _release(tmp_path, monkeypatch):
    (tmp_path / "arm64").write_bytes(PACKED)
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        monkeypatch.setattr(restic_release, "RELEASE", f"http://127.0.0.1:{server.server_port}/{{}}")
        yield
        server.shutdown()


def test_a_download_or_a_file_is_unpacked(tmp_path):
    assert restic_release.fetch_restic("official", f"SHA256:{SHA256.upper()}", "aarch64") == b"program"
    assert restic_release.fetch_restic(str(tmp_path / "arm64"), "", "aarch64") == b"program"


@pytest.mark.parametrize(
    ("machine", "cause"),
    [
        ("aarch64", f"its SHA-256 is {SHA256}"),
        ("x86_64", "404"),
        ("armv7l", "needs a checksum"),
        ("../x", "no release"),
    ],
)
def test_nothing_unverified_is_returned(machine, cause):
    with pytest.raises(Refused, match=cause):
        restic_release.fetch_restic("official", "", machine)


@pytest.mark.parametrize("login", ["user:hunter2@127.0.0.1:1/a b?key=hunter2", "user:hunter2/x@127.0.0.1:1/"])
def test_no_error_quotes_a_secret_of_the_address(login):
    with pytest.raises(Refused) as refusal:
        restic_release.fetch_restic(f"http://{login}", SHA256, "x86_64")
    assert "hunter2" not in str(refusal.value)


def test_the_printed_option_gets_the_binary(tmp_path):
    with pytest.raises(Refused, match="add -e prepare_restic=FILE"):
        restic_release.fetch_restic("official", "", "x86_64")
    assert restic_release.fetch_restic(str(tmp_path / "arm64"), "", "x86_64") == b"program"
    (tmp_path / "arm").write_bytes(PACKED)
    with pytest.raises(Refused, match="add -e prepare_restic_sha256=CHECKSUM"):
        restic_release.fetch_restic("official", "", "armv7l")
    assert restic_release.fetch_restic("official", SHA256, "armv7l") == b"program"
