# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real restic on a directory. Put another version first on PATH to test that one."""

from __future__ import annotations

import functools
import io
import json
import os
import subprocess
import time
import types
from pathlib import Path

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.restic import restic_program
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import (
    FilesVanished,
    ResticProgram,
    failure,
)
from ansible_collections.quorate.swarm.tests.unit.programs import needs

pytestmark = needs("restic")

RELEASED = Path(__file__).parents[3] / "fixtures/released/8abcfec/restic/repository.tar.gz"


@pytest.fixture
def restic(tmp_path):
    """A repository with a snapshot of swarm blue and one of swarm green."""
    subprocess.run(["tar", "-xf", RELEASED, "-C", tmp_path], check=True)
    environment = {
        "PATH": os.environ["PATH"],
        "RESTIC_CACHE_DIR": str(tmp_path / "cache"),
        "RESTIC_REPOSITORY": str(tmp_path / "repository"),
        "RESTIC_PASSWORD": "fixture",
    }
    return ResticProgram(environment, timeout=120)


def test_a_listing_is_whole_although_it_selects_by_tags(restic):
    options = ("--tag", "quorate-swarm,swarm=blue", "--no-lock", "--tag", "swarm=green,other")
    listing = restic.listing(*options)
    assert listing.is_whole
    assert len(listing.snapshots) == 1
    assert listing.snapshots == restic.snapshots(*options)


def test_a_listing_names_a_snapshot_that_restic_skips(restic, tmp_path):
    damaged, intact = sorted((tmp_path / "repository/snapshots").iterdir())
    content = damaged.read_bytes()
    damaged.unlink()
    damaged.write_bytes(content[:100])
    listing = restic.listing("--no-lock")
    assert [snapshot["id"] for snapshot in listing.snapshots] == [intact.name]
    assert (listing.is_whole, listing.unreadable) == (False, (damaged.name,))


def test_50000_snapshots_are_forgotten_in_commands_that_can_start_and_pruned_once(tmp_path):
    (tmp_path / "restic").write_text(f'#!/bin/sh\necho "$@" >>{tmp_path}/commands\n')
    (tmp_path / "restic").chmod(0o755)
    snapshots = [f"{number:064x}" for number in range(50_000)]
    ResticProgram({"PATH": str(tmp_path)}, timeout=120).forget(snapshots)
    commands = [line.split() for line in (tmp_path / "commands").read_text().splitlines()]
    assert [word for command in commands for word in command if len(word) == 64] == snapshots
    assert [command for command in commands if "--prune" in command] == [commands[-1]]


# What restic 0.14.0 and 0.18.0 printed while the files of a directory were created and removed
GONE_14 = {"Op": "lstat", "Path": "busy/kept", "Err": 2}
GONE_18 = {"message": "incomplete metadata for busy/kept: xattr.list busy/kept: no such file or directory"}
OPAQUE_14 = {}
DENIED = {"Op": "open", "Path": "busy/no such file or directory", "Err": 13}


@pytest.mark.parametrize(
    ("errors", "has_vanished"),
    [
        ([(GONE_14, "busy/kept"), (GONE_18, "busy/kept")], True),
        ([(OPAQUE_14, "busy/gone"), (OPAQUE_14, "{}/busy/gone/below"), (OPAQUE_14, "busy/kept/below")], True),
        ([(OPAQUE_14, "busy/gone"), (OPAQUE_14, "busy/kept")], False),
        ([(OPAQUE_14, "{}/busy/two  blanks")], False),
        ([(OPAQUE_14, "busy/dangling")], False),
        ([(OPAQUE_14, "busy/caf\ufffd")], False),  # Go's JSON has this for any byte that is not UTF-8
        ([(OPAQUE_14, "")], False),
        ([(DENIED, "busy/no such file or directory")], False),
        ([], False),
    ],
)
def test_only_files_that_are_gone_count_as_vanished(tmp_path, errors, has_vanished):
    (tmp_path / "busy").mkdir()
    (tmp_path / "busy/kept").touch()
    (tmp_path / "busy/two  blanks").touch()
    (tmp_path / "busy/dangling").symlink_to("gone")
    lines = [
        json.dumps({"message_type": "error", "error": error, "item": item.format(tmp_path)}, separators=(",", ":"))
        for error, item in errors
    ]
    (tmp_path / "errors").write_text("\n".join([*lines, "Warning: at least one source file could not be read"]))
    (tmp_path / "restic").write_text("#!/bin/sh\n/bin/cat errors >&2\nexit 3\n")
    (tmp_path / "restic").chmod(0o755)
    with pytest.raises(CopyFailed) as caught:
        ResticProgram({"PATH": str(tmp_path)}, timeout=120).run(["backup"], directory=tmp_path)
    assert isinstance(caught.value, FilesVanished) is has_vanished


def test_a_repository_of_a_newer_version_asks_for_a_newer_restic():
    """restic 0.11 prints this for a repository that 0.14 has created."""
    error = failure("cat", 1, "Fatal: config cannot be loaded: unsupported repository version")
    assert "restic 0.14 or newer" in error.remedy


def test_an_error_has_all_messages_but_shows_only_the_last():
    error = failure("restore", 1, "first " + "more " * 1000)
    assert (error.kind, error.messages[:6], "first" in f"{error} {error.details}") == ("copy_failed", "first ", False)


def test_only_a_missing_restic_is_to_be_installed(restic, tmp_path):
    with pytest.raises(CopyFailed, match="Install restic"):
        ResticProgram({"PATH": str(tmp_path)}, timeout=120).run(["version"])
    with pytest.raises(CopyFailed, match="Argument list too long") as too_long:
        restic.run(["forget", "0" * 3_000_000])
    with pytest.raises(CopyFailed, match="No such file or directory.*gone") as no_directory:
        restic.run(["backup", "a"], directory=tmp_path / "gone")
    assert "Install" not in f"{too_long.value} {no_directory.value}"


def failing_restic(directory, status, stderr):
    """A stand-in for restic 0.19. Its messages and statuses are from cmd/restic/main.go and cmd_forget.go."""
    (directory / "stderr").write_text(f"{stderr}\n")
    (directory / "restic").write_text(f"#!/bin/sh\n/bin/cat {directory}/stderr >&2; exit {status}\n")
    (directory / "restic").chmod(0o700)
    return ResticProgram({"PATH": str(directory)}, timeout=60)


@pytest.mark.parametrize("as_json", [False, True])
def test_a_stack_trace_does_not_push_the_cause_out_of_the_error(tmp_path, as_json):
    cause = "mkdir /nonexistent: permission denied"
    frame = "\ngithub.com/spf13/cobra.(*Command).execute\n\t/go/pkg/mod/github.com/spf13/cobra@v1.10.1/command.go:1015"
    message = f"{cause}{frame * 12}\nruntime.goexit\n\t/usr/local/go/src/runtime/asm_amd64.s:1693"
    if as_json:
        message = json.dumps({"message_type": "exit_error", "code": 1, "message": message}, separators=(",", ":"))
    with pytest.raises(CopyFailed, match=f"unable to open cache: {cause}") as raised:
        failing_restic(tmp_path, 1, f"unable to open cache: {cause}\n{message}").snapshots()
    assert "cobra" not in str(raised.value) and "goexit" not in str(raised.value)


@pytest.mark.parametrize("status", [3, 1])
def test_only_snapshots_that_could_not_be_removed_suggest_append_only_storage(tmp_path, status):
    with pytest.raises(CopyFailed) as raised:
        failing_restic(tmp_path, status, "failed to remove one or more snapshots").forget(["a" * 64])
    assert ("append-only" in raised.value.remedy) == (status == 3)


@pytest.mark.parametrize(("written", "is_finished_later"), [(0, True), (100, True), (100, False)])
def test_a_backup_waits_for_an_index_that_another_node_is_writing(
    restic, tmp_path, monkeypatch, written, is_finished_later
):
    index = min((tmp_path / "repository/index").iterdir())
    content = index.read_bytes()
    index.unlink()
    index.write_bytes(content[:written])

    def sleep(seconds):
        if is_finished_later:
            index.write_bytes(content)

    monkeypatch.setattr(restic_program, "time", types.SimpleNamespace(sleep=sleep, monotonic=time.monotonic))
    with subprocess.Popen(["echo", "every row"], stdout=subprocess.PIPE) as dump:
        store = functools.partial(restic.run_once, ["backup", "--json", "--stdin", "--tag=new"], source=dump.stdout)
        if is_finished_later:
            store()
            (snapshot,) = restic.snapshots("--tag=new")
            assert restic.read(["dump", snapshot["id"], "/stdin"]) == b"every row\n"
        else:
            with pytest.raises(CopyFailed, match="invalid data returned"):
                store()


def test_a_short_secret_does_not_hide_that_the_repository_is_missing(tmp_path):
    environment = {"PATH": os.environ["PATH"], "RESTIC_REPOSITORY": str(tmp_path / "new"), "RESTIC_PASSWORD": "such"}
    program = ResticProgram({**environment, "ANSIBLE_ASK_PASS": "no"}, timeout=120)
    assert program.prepare(initialize=True, check_mode=True)
    with pytest.raises(CopyFailed) as error:
        program.prepare(initialize=False, check_mode=True)
    assert "such" not in str(error.value)


def test_a_time_out_quotes_the_retried_error_once(tmp_path):
    retry = "Stat(<config/>) returned error, retrying after 1.2s: Stat: Access Denied for hunter2"
    (tmp_path / "restic").write_text(f"#!/bin/sh\nfor n in 1 2 3; do echo '{retry}' >&2; done\nexec sleep 60\n")
    (tmp_path / "restic").chmod(0o755)
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "AWS_SECRET_ACCESS_KEY": "hunter2"}
    with pytest.raises(CopyFailed, match="bucket.*credentials") as error:
        ResticProgram(environment, timeout=2).run(["cat", "config"])
    assert str(error.value).count("Access Denied for ***") == 1
    assert "raise timeout" not in str(error.value)


# From the source of restic: internal/restic/lock.go, and the report of failed requests in cmd/restic/global.go.
NO_KEY = "The specified key does not exist."
NOT_LOCKED = f"unable to create lock in backend: {NO_KEY}"
LOCK_ERRORS = {
    "0.16": f"Load(<lock/ID>, 0, 0) returned error, retrying after 552ms: {NO_KEY}\n{NOT_LOCKED}",
    "0.18": f"Load(<lock/ID>, 0, 0) failed: {NO_KEY}\n{NOT_LOCKED}",
    "half written": r'{"message":"Fatal: invalid lock file: LoadRaw(\u003clock/ID\u003e): invalid data returned"}',
}


def store_after_errors(directory, errors):
    """Pass a stream to a restic that first fails once with each error, and then prints its input."""
    for number, error in enumerate(errors):
        (directory / f"error-{number}").write_text(error)
    script = "for file in error-*; do [ -e $file ] || exec cat; echo opened; cat $file >&2; rm $file; exit 1; done"
    (directory / "restic").write_text(f"#!/bin/sh\n{script}\n")
    (directory / "restic").chmod(0o700)
    printed = io.BytesIO()
    program = ResticProgram({"PATH": f"{directory}:/usr/bin:/bin"}, timeout=60)
    with subprocess.Popen(["echo", "every row"], stdout=subprocess.PIPE) as dump:
        program.run_once(["backup", "--stdin"], directory=directory, source=dump.stdout, output=printed)
    return printed.getvalue()


@pytest.mark.parametrize("error", LOCK_ERRORS.values(), ids=list(LOCK_ERRORS))
def test_an_upload_outlasts_the_vanishing_locks_of_others(tmp_path, error):
    assert store_after_errors(tmp_path, [error.replace("ID", digit * 10) for digit in "12345"]) == b"every row\n"


@pytest.mark.parametrize(
    ("errors", "expected"),
    [
        ([LOCK_ERRORS["half written"]] * 2, "unlock --remove-all"),
        (["Save(<lock/0123456789>) failed: Denied\nunable to create lock in backend: Denied"], "needs write access"),
        ([f"Load(<lock/0123456789>, 0, 0) failed: {NO_KEY}\nFatal: unable to save snapshot"], "unable to save"),
    ],
    ids=["corrupt lock", "read-only", "input is used up"],
)
def test_other_trouble_with_locks_fails_the_upload(tmp_path, errors, expected):
    with pytest.raises(CopyFailed, match=expected):
        store_after_errors(tmp_path, errors)


def test_a_killed_restic_is_reported_as_killed(tmp_path):
    (tmp_path / "restic").write_text("#!/bin/sh\nkill -KILL $$\n")
    (tmp_path / "restic").chmod(0o755)
    with pytest.raises(CopyFailed, match=r"restic prune: it was killed by signal 9\. Check .* memory"):
        ResticProgram({"PATH": str(tmp_path)}, timeout=120).run(["prune"])
