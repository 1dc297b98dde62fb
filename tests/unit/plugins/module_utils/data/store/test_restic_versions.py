# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What differs between versions of restic. A script in front of the real one gives it the version and its messages."""

from __future__ import annotations

import hashlib
import json
import os
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files import selinux
from ansible_collections.quorate.swarm.plugins.module_utils.data.store import repository
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.restic_version import require_restic
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed, MissingLibrary
from ansible_collections.quorate.swarm.tests.unit.programs import needs

RELEASED = Path(__file__).parents[4] / "fixtures/released/1.0.0/data"
RESTIC = shutil.which("restic")
pytestmark = needs("restic")

#: As restic 0.18.1 prints them when lremovexattr() fails with EACCES, and as it prints a tree.
KEPT = "ignoring error for /t/d/f: xattr.LRemove /out/t/d/f security.selinux: permission denied\n"
OTHER = "ignoring error for /t/d/g: open /out/t/d/g: no space left on device\n"
UNLABELLED = '{"nodes":[{"name":"t","type":"dir"}]}'
LABELLED = '{"nodes":[{"name":"t","type":"dir","extended_attributes":[{"name":"security.selinux","value":"YQ=="}]}]}'


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    directory = tmp_path_factory.mktemp("released")
    subprocess.run(["tar", "-xzf", RELEASED / "repository.tar.gz", "--no-same-owner", "-C", directory], check=True)
    return directory / "repository/volumes"


def as_a_node(volumes):
    """Open the repository without controller code, with the password derivation in docs/reference/recovery_point_format.md."""
    secret = json.loads((RELEASED / "expected.json").read_text())["password"].encode()
    password = hashlib.scrypt(secret, salt=b"quorate.swarm volumes", n=32768, r=8, p=1, maxmem=2**26, dklen=32).hex()
    environment = [f"RESTIC_REPOSITORY={volumes}", f"RESTIC_CACHE_DIR={os.devnull}/none"]
    limits = {"transfer_timeout": 600, "stall_timeout": 600, "limit_upload": 0, "limit_download": 0}
    return repository.DataRepository({"repository": None, "password": password, "environment": environment, **limits})


@pytest.fixture
def restic(tmp_path, monkeypatch, released):
    """Returns a function that installs a version, with shell commands for some verbs, and returns the repository."""

    def install(version, **verbs):
        cases = {"version": f"echo restic {version} compiled with go1.21.6 on linux/amd64", **verbs}
        branches = "".join(f"{verb}) {command};;\n" for verb, command in cases.items())
        script = tmp_path / "bin/restic"
        script.parent.mkdir()
        script.write_text(f'#!/bin/sh\ncase $1 in\n{branches}*) exec {RESTIC} "$@";;\nesac\n')
        script.chmod(0o755)
        monkeypatch.setenv("PATH", f"{script.parent}:{os.environ['PATH']}")
        return as_a_node(released)

    return install


@pytest.fixture
def tree(tmp_path):
    (tmp_path / "tree/inner").mkdir(parents=True)
    (tmp_path / "tree/café").symlink_to("crème")
    return tmp_path / "tree"


def fails_with(messages):
    return f"printf %s {shlex.quote(messages)} >&2; exit 1"


@pytest.mark.parametrize("version", ["0.11.0", "0.9.6", "0.13.1"])
def test_an_old_restic_is_named_before_the_repository_is_opened(restic, version):
    node = restic(version)
    uses = [node.require_program, node.require_open, lambda: node.missing_snapshots(["a" * 64])]
    for use in (*uses, lambda: require_restic(where="the controller")):
        with pytest.raises(MissingLibrary, match=rf"is too old \({version}; 0.14 or newer is required\). Install"):
            use()


def test_missing_snapshots_are_those_that_the_repository_lacks(released):
    present = os.listdir(released / "snapshots")[0]
    assert as_a_node(released).missing_snapshots([present, "a" * 64]) == {"a" * 64}


def test_a_link_that_restic_would_corrupt_fails_its_copy_by_name(restic, tree):
    os.symlink(b"caf\xe9", os.fsencode(tree / "inner/latin"))
    with pytest.raises(CopyFailed, match=r"restic 0.15.2 would corrupt .*: inner/latin\. Install restic 0.16"):
        restic("0.15.2").store_tree(tree)


def test_a_newer_restic_stores_that_link(restic, tree):
    os.symlink(b"caf\xe9", os.fsencode(tree / "inner/latin"))
    without_new_option = f'for word; do shift; [ "$word" = --no-scan ] || set -- "$@" "$word"; done; exec {RESTIC} "$@"'
    assert restic("0.16.0", backup=without_new_option).store_tree(tree).id


def test_a_corrupted_link_is_named_after_its_restore(restic, tree, monkeypatch):
    warnings = []
    monkeypatch.setattr(repository, "warn", warnings.append)
    (tree / "inner/latin").symlink_to("caf\ufffd")
    restic("0.14.0", restore="true").restore_tree("a" * 64, tree)
    assert len(warnings) == 1
    assert ": inner/latin." in warnings[0]


def test_own_directories_are_left_out_at_any_depth(released, tree, tmp_path):
    for name in (".quorate-swarm-restore-1", "inner/.quorate-swarm-before-restore-1", "inner/kept"):
        (tree / name).mkdir()
    node = as_a_node(released)
    node.restore_tree(node.store_tree(tree).id, tmp_path / "out")
    top = tmp_path / "out/tree"
    assert sorted(str(path.relative_to(top)) for path in top.rglob("*")) == ["café", "inner", "inner/kept"]


def test_labels_that_restic_could_not_remove_do_not_fail_a_restore(restic, tmp_path):
    node = restic(
        "0.17.3", restore=f"touch {tmp_path}/done; " + fails_with(KEPT * 50 + "Fatal: There were 50 errors\n")
    )
    node.restore_tree("a" * 64, tmp_path)
    assert (tmp_path / "done").exists()


@pytest.mark.parametrize(
    "messages",
    [
        OTHER + KEPT * 50 + "Fatal: There were 51 errors\n",
        KEPT + "Fatal: There were 2 errors\n",
        KEPT + "Fatal: context canceled\n",
        KEPT.replace("LRemove", "LSet") + "Fatal: There were 1 errors\n",
    ],
)
def test_any_other_error_beside_them_does(restic, tmp_path, messages):
    with pytest.raises(CopyFailed):
        restic("0.17.3", restore=fails_with(messages)).restore_tree("a" * 64, tmp_path)


@pytest.mark.parametrize(
    ("version", "is_selinux", "top", "excluded"),
    [
        ("0.18.0", True, UNLABELLED, True),
        ("0.18.0", True, LABELLED, False),
        ("0.18.0", False, UNLABELLED, False),
        ("0.17.3", True, UNLABELLED, False),
    ],
)
def test_labels_are_left_alone_only_if_the_snapshot_has_none(
    restic, tmp_path, monkeypatch, version, is_selinux, top, excluded
):
    monkeypatch.setattr(selinux.os, "listxattr", lambda path: ["security.selinux"] if is_selinux else [])
    node = restic(version, cat=f"echo {shlex.quote(top)}", restore=f'echo "$@" > {tmp_path}/arguments')
    node.restore_tree("a" * 64, tmp_path)
    assert ("--exclude-xattr=security.selinux" in (tmp_path / "arguments").read_text().split()) is excluded


def test_an_acl_that_nfs_does_not_remove_fails_no_restore(restic, tmp_path):
    kept = "ignoring error for /data: xattr.LRemove /out/data system.nfs4_acl: invalid argument\n"
    node = restic("0.17.3", restore=f"touch {tmp_path}/done; " + fails_with(kept + "Fatal: There were 1 errors\n"))
    node.restore_tree("a" * 64, tmp_path)
    assert (tmp_path / "done").exists()
