# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Errors that restic retries in vain. The messages about local files were recorded from restic 0.14.0 and 0.18.1."""

from __future__ import annotations

import os
import pwd
import sys
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.message import Kind, kind_of, walk
from ansible_collections.quorate.swarm.plugins.module_utils.restic.restic_program import ResticProgram

RETRY = "returned error, retrying after 552.330144ms"
STRANGER = 54321
#: Like restic, it ends at SIGINT even if its parent ignores that. Otherwise it leaves the file "waited".
RETRYING = (
    f"exec {sys.executable} -c 'import signal, sys, time; signal.signal(signal.SIGINT, signal.SIG_DFL); "
    'time.sleep(40); open(sys.argv[1], "w")\' "$(dirname "$0")/waited"'
)


def printing(tmp_path, lines, ending="exec sleep 60", timeout=50):
    """A restic that prints these errors."""
    (tmp_path / "errors").write_text("".join(f"{line}\n" for line in lines))
    (tmp_path / "restic").write_text(f"#!/bin/sh\ncat {tmp_path}/errors >&2\n{ending}\n")
    (tmp_path / "restic").chmod(0o755)
    environment = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "RESTIC_REPOSITORY": str(tmp_path)}
    return ResticProgram(environment, timeout=timeout)


@pytest.mark.parametrize(
    ("request_", "file", "ending"),
    [
        (f"Load(<snapshot/35cd78cc0b>, 0, 0) {RETRY}", "snapshots/35cd", RETRYING),
        (f"List(lock) {RETRY}", "locks", RETRYING),
        ("List(lock) failed", "locks", RETRYING),
        ("Load(<snapshot/35cd78cc0b>, 0, 0) failed", "snapshots/35cd", "exit 1"),
        ("Load(<snapshot/35cd78cc0b>, 0, 0) failed", "snapshots/35cd", "exit 0"),
    ],
)
def test_a_file_of_another_user_is_named_with_its_owner_at_once(tmp_path, request_, file, ending):
    restic = printing(tmp_path, [f"{request_}: open {tmp_path}/{file}: permission denied"], ending)
    owner = pwd.getpwuid(os.geteuid()).pw_name
    with mock.patch("os.geteuid", return_value=STRANGER), pytest.raises(CopyFailed) as error:
        restic.run(["snapshots"])
    assert not (tmp_path / "waited").exists()
    assert f"belongs to {owner}" in error.value.cause and f"chown -R {STRANGER} {tmp_path} #" in error.value.remedy
    assert "timeout" not in str(error.value)


@pytest.mark.parametrize("request_", ["Load(<lock/35cd78cc0b>, 0, 0)", "Remove(<snapshot/35cd78cc0b>)"])
def test_restic_may_do_without_a_foreign_lock_or_a_removal(tmp_path, request_):
    line = f"{request_} {RETRY}: open {tmp_path}/file: permission denied"
    assert printing(tmp_path, [line], "sleep 1.5; echo done").read(["snapshots"]) == b"done\n"


def test_rejected_credentials_are_not_waited_for(tmp_path):
    line = f"Stat(<config/>) {RETRY}: Stat: The Access Key Id you provided does not exist in our records."
    with pytest.raises(CopyFailed, match="Access Key Id.*credentials") as error:
        printing(tmp_path, [line] * 5).run(["cat", "config"])
    assert "did not finish" not in str(error.value)


@pytest.mark.parametrize(("retries", "is_slow"), [(1, True), (3, False)])
def test_a_time_out_blames_only_an_error_that_recurs(tmp_path, retries, is_slow):
    line = f"Load(<index/35cd78cc0b>, 0, 0) {RETRY}: read /mnt/index/35cd: input/output error"
    with pytest.raises(CopyFailed) as error:
        printing(tmp_path, [line] * retries, timeout=1).run(["dump"])
    assert str(error.value).count("input/output error") == 1
    assert ("raise timeout" in str(error.value)) == is_slow


@pytest.mark.parametrize("ending", ["exit 1", "exec sleep 60"])
def test_the_words_of_restic_are_one_quotation(tmp_path, ending):
    line = "Fatal: set allow_empty_volumes on db, then run: state_directory"
    with pytest.raises(CopyFailed) as error:
        printing(tmp_path, [line], ending, timeout=1).run(["dump"])
    assert [part for part in walk(error.value.cause) if kind_of(part) is Kind.QUOTED] == [line]


def test_a_password_is_masked_in_the_words_of_restic_only(tmp_path):
    line = f"Stat(<config/>) {RETRY}: Stat: Access Denied for retrying"
    with pytest.raises(CopyFailed) as error:
        printing(tmp_path, [line] * 5).with_variables({"RESTIC_PASSWORD": "retrying"}).run(["cat", "config"])
    assert error.value.cause == "restic kept retrying this error: Stat: Access Denied for ***"


def test_a_stall_names_its_own_setting(tmp_path):
    with pytest.raises(CopyFailed, match="no progress.*raise stall_timeout"):
        printing(tmp_path, []).with_stall(1).run(["dump"])
