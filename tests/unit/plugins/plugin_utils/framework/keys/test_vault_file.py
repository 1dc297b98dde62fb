# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A file that is encrypted with Ansible Vault: what is on disk at any time, and every reason to leave it alone."""

from __future__ import annotations

import os
import stat
import textwrap
import threading
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadEscrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys import vault_file
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.vault_file import VaultFile

DEFAULT = ("default", VaultSecret(b"a password"))
PROD = ("prod", VaultSecret(b"another one"))
OLD, NEW = "the old content", "the new content"


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "keys.json"


def made(path: Path, *secrets: tuple[str, VaultSecret], text: str = OLD) -> VaultFile:
    file = VaultFile(path, secrets or (DEFAULT,))
    file.replace(text)
    return file


def header(path: Path) -> str:
    return path.read_text().splitlines()[0]


def names(path: Path) -> list[str]:
    return sorted(file.name for file in path.parent.iterdir())


def test_it_is_read_as_it_was_written_and_only_its_owner_reads_it(path: Path) -> None:
    old_mask = os.umask(0)
    try:
        file = made(path)
    finally:
        os.umask(old_mask)
    assert file.read() == OLD
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert names(path) == ["keys.json"]
    assert OLD not in path.read_text()


def test_a_file_that_is_not_there_is_no_error(path: Path) -> None:
    assert VaultFile(path, []).read() is None


def test_the_secret_that_encrypted_it_encrypts_it_again(path: Path) -> None:
    made(path, PROD)
    made(path, DEFAULT, PROD, text=NEW)
    assert header(path).endswith(";prod")
    assert VaultFile(path, [PROD]).read() == NEW


@pytest.mark.parametrize(
    "given",
    [[("team", VaultSecret(b"of somebody else")), ("team", PROD[1])], [DEFAULT, ("mine", PROD[1])]],
    ids=["two passwords of one ID", "the password under another ID"],
)
def test_it_stays_under_the_password_that_opened_it(path: Path, given: Any) -> None:
    made(path, ("team", PROD[1]))
    made(path, *given, text=NEW)
    assert header(path).endswith(";team")
    assert VaultFile(path, [("team", PROD[1])]).read() == NEW


def test_the_identity_of_ansible_vault_encrypts_a_new_one(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(vault_file.constants, "DEFAULT_VAULT_ENCRYPT_IDENTITY", "prod", raising=False)
    made(path, DEFAULT, PROD)
    assert header(path).endswith(";prod")


@pytest.mark.parametrize(
    ("secrets", "cause"),
    [([], "no vault secret. Supply one with --vault-id"), ([DEFAULT], "no vault secret with the ID prod")],
)
def test_without_the_secret_nothing_is_written(
    path: Path, secrets: Any, cause: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(vault_file.constants, "DEFAULT_VAULT_ENCRYPT_IDENTITY", "prod", raising=False)
    with pytest.raises(BadEscrow, match=cause):
        VaultFile(path, secrets).replace(NEW)
    assert not path.exists()


@pytest.mark.parametrize(
    ("secrets", "cause"),
    [([], "no vault secret"), ([PROD], r"no vault secret of this run decrypts it \(vault IDs: prod\)")],
)
def test_without_the_secret_nothing_is_read(path: Path, secrets: Any, cause: str) -> None:
    made(path)
    with pytest.raises(BadEscrow, match=cause):
        VaultFile(path, secrets).read()


def test_a_file_in_clear_is_refused(path: Path) -> None:
    path.write_text(OLD)
    with pytest.raises(BadEscrow, match="not encrypted with Ansible Vault"):
        VaultFile(path, [DEFAULT]).read()


def test_a_file_that_others_own_is_refused(path: Path) -> None:
    path.mkdir()
    with pytest.raises(BadEscrow, match="Run Ansible as the owner of the file"):
        VaultFile(path, [DEFAULT]).read()


@pytest.mark.parametrize("step", ["fsync", "replace"])
def test_a_failure_leaves_the_old_file_alone(path: Path, monkeypatch: pytest.MonkeyPatch, step: str) -> None:
    file = made(path)

    def fail(*dummy: Any) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, step, fail)
    with pytest.raises(BadEscrow, match="No space left on device"):
        file.replace(NEW)
    assert file.read() == OLD
    assert names(path) == ["keys.json"]


def test_what_does_not_decrypt_is_not_put_in_place(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = made(path)
    other = VaultLib([DEFAULT]).encrypt("something else", DEFAULT[1])
    monkeypatch.setattr(VaultLib, "encrypt", lambda *dummy, **dummies: other)
    with pytest.raises(BadEscrow, match="does not decrypt to the expected content"):
        file.replace(NEW)
    assert file.read() == OLD
    assert names(path) == ["keys.json"]


def test_what_is_not_there_afterwards_is_told(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = made(path)
    monkeypatch.setattr(os, "replace", lambda source, target: None)
    with pytest.raises(BadEscrow, match="its content differs from what was written"):
        file.replace(NEW)


def test_what_a_killed_run_left_is_written_over(path: Path) -> None:
    file = made(path)
    left = path.with_name(".keys.json.partial")
    left.write_text("half of")
    left.chmod(0o644)
    file.replace(NEW)
    assert file.read() == NEW
    assert names(path) == ["keys.json"]
    assert stat.S_IMODE(path.stat().st_mode) == 0o600


def test_a_symbolic_link_stays_one(path: Path) -> None:
    target = path.with_name("target.json")
    path.symlink_to(target)
    file = made(path)
    assert path.is_symlink()
    assert VaultFile(target, [DEFAULT]).read() == file.read() == OLD


def test_two_cannot_change_it_at_once(path: Path) -> None:
    file = made(path)
    with file.lock(timeout=0), pytest.raises(BadEscrow, match="another run holds the lock"), file.lock(timeout=0):
        pass
    with file.lock(timeout=0):
        pass
    assert names(path) == [".keys.json.lock", "keys.json"]
    assert stat.S_IMODE(path.with_name(".keys.json.lock").stat().st_mode) == 0o600


def test_a_change_waits_for_the_one_before(path: Path) -> None:
    made(path, text="0")

    def count() -> None:
        file = VaultFile(path, [DEFAULT])
        with file.lock(timeout=60):
            file.replace(str(int(file.read() or "") + 1))

    threads = [threading.Thread(target=count) for dummy in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert VaultFile(path, [DEFAULT]).read() == "8"


def test_a_missing_directory_is_told(tmp_path: Path) -> None:
    file = VaultFile(tmp_path / "none" / "keys.json", [DEFAULT])
    with pytest.raises(BadEscrow, match="mkdir -p -m 0700"), file.lock(timeout=0):
        pass


@pytest.mark.parametrize(
    "saved",
    [
        lambda text: text.encode("utf-8-sig"),
        lambda text: text.encode("utf-16"),
        lambda text: text.encode("utf-16-le"),
        lambda text: f"\n{text}\n\n".encode(),
        lambda text: text.replace("\n", "\r\n").encode(),
        lambda text: text.replace("\n", " \xa0\n").encode(),
        lambda text: textwrap.indent(text, "    ").encode(),
        lambda text: text.rstrip().encode(),
    ],
    ids=[
        "BOM",
        "UTF-16",
        "UTF-16 without BOM",
        "blank lines",
        "CRLF",
        "trailing blanks",
        "indented",
        "no last newline",
    ],
)
def test_it_is_read_and_replaced_as_people_save_it(path: Path, saved: Any) -> None:
    path.write_bytes(saved(VaultLib([PROD]).encrypt(OLD, PROD[1], vault_id="prod").decode()))
    file = VaultFile(path, [DEFAULT, PROD])
    assert file.read() == OLD
    file.replace(NEW)
    assert (VaultLib([PROD]).decrypt(path.read_bytes()).decode(), header(path)) == (
        NEW,
        "$ANSIBLE_VAULT;1.2;AES256;prod",
    )


def test_wherever_it_was_cut_off_it_is_called_damaged_and_stays(path: Path) -> None:
    file = made(path, text=OLD * 3)
    whole = path.read_bytes().rstrip()
    for length in range(len(whole)):
        path.write_bytes(whole[:length])
        with pytest.raises(BadEscrow, match="damaged") as caught:
            file.read()
        assert "ansible-vault encrypt" not in str(caught.value)
        assert path.read_bytes() == whole[:length]


def test_bytes_that_are_no_text_are_called_damaged(path: Path) -> None:
    file = made(path)
    path.write_bytes(path.read_bytes()[:100] + b"\xff\xfe\xfd" + path.read_bytes()[103:])
    with pytest.raises(BadEscrow, match="it is damaged"):
        file.read()
