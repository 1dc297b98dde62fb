# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real age decrypts an archive with an identity file as people save it."""

from __future__ import annotations

import subprocess

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadArchive, CopyFailed
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.encryption import decrypt_with_identity
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("age", "age-keygen", "ssh-keygen")
CONTENT = b"an archive"


def new_identity():
    return subprocess.run(["age-keygen"], capture_output=True, text=True, check=True).stdout


@pytest.fixture
def identity(tmp_path):
    file = tmp_path / "identity"
    file.write_text(new_identity())
    subprocess.run(["age", "-e", "-i", file, "-o", tmp_path / "swarm.tar.gz.age"], input=CONTENT, check=True)
    return file


def decrypted(identity):
    plain = identity.with_name("swarm.tar.gz")
    decrypt_with_identity(identity.with_name("swarm.tar.gz.age"), plain, str(identity))
    return plain.read_bytes()


@pytest.mark.parametrize(
    ("encoding", "line_end"), [("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n"), ("utf-8", " \n  ")]
)
def test_it_is_read_as_saved(identity, encoding, line_end):
    identity.write_bytes(identity.read_text().replace("\n", line_end).encode(encoding))
    assert decrypted(identity) == CONTENT


def test_one_that_was_cut_off_is_called_damaged(identity):
    text = identity.read_text()[:-10]
    identity.write_text(text)
    with pytest.raises(CopyFailed, match=f"{identity} is damaged") as caught:
        decrypted(identity)
    assert text[-20:] not in str(caught.value)


def test_another_one_is_not_called_damaged(identity):
    identity.write_text(new_identity())
    with pytest.raises(CopyFailed, match="Use the identity for which") as caught:
        decrypted(identity)
    assert "damaged" not in str(caught.value)


def test_a_missing_one_is_named(identity):
    identity.unlink()
    with pytest.raises(CopyFailed, match=f"{identity}.*[Nn]o such file"):
        decrypted(identity)


@pytest.mark.parametrize("kept", [0, 40, -1])
def test_a_cut_archive_is_not_blamed_on_it(identity, kept):
    archive = identity.with_name("swarm.tar.gz.age")
    archive.write_bytes(archive.read_bytes()[:kept])
    with pytest.raises(BadArchive, match="Use another copy"):
        decrypted(identity)


def test_one_with_a_passphrase_gets_a_command_that_makes_a_usable_copy(tmp_path):
    key = tmp_path / "ssh key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "phrase", "-f", key], check=True)
    subprocess.run(["age", "-R", f"{key}.pub", "-o", tmp_path / "swarm.tar.gz.age"], input=CONTENT, check=True)
    with pytest.raises(CopyFailed, match="has a passphrase") as caught:
        decrypted(key)
    command = str(caught.value).rpartition(": ")[2].removesuffix(".")
    subprocess.run(f"{command} -P phrase", shell=True, check=True)
    assert decrypted(key.with_name("ssh key.open")) == CONTENT
