# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.files.programs import (
    run_program,
    start_program,
    stream_program,
)
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed

OPTIONS = {"attempted": "run it", "remedy": "Repair it", "timeout": 60}


def test_arguments_are_passed_literally():
    assert run_program(["printf", "%s|", "$HOME", "~", "a b"], **OPTIONS) == "$HOME|~|a b|"


@pytest.mark.parametrize(
    ("argv", "cause"),
    [
        (["sh", "-c", "echo half a dump; echo no space >&2; exit 3"], "status 3: no space"),
        (["sh", "-c", "kill -9 $$"], "status -9"),
        (["sh", "-c", "seq 100000 >&2; false"], "99999 100000"),
        (["/nonexistent/cp"], "Install /nonexistent/cp"),
    ],
)
def test_a_failure_quotes_the_end_of_the_messages_and_not_the_data(argv, cause):
    with pytest.raises(CopyFailed, match=cause) as failed:
        run_program(argv, **OPTIONS)
    assert len(str(failed.value)) < 800 and "half a dump" not in str(failed.value)


def test_the_time_limit_ends_a_program():
    with pytest.raises(CopyFailed, match="did not finish within"):
        run_program(["sleep", "600"], **{**OPTIONS, "timeout": 0.05})


def test_input_is_streamed(tmp_path):
    with start_program(["tee", str(tmp_path / "copy")], pipes=["stdin"], **OPTIONS) as program:
        program.input.write(bytes(1 << 20))
    assert (tmp_path / "copy").stat().st_size == 1 << 20


def test_a_program_that_ignores_its_input_fails():
    with (
        pytest.raises(CopyFailed, match="did not read all"),
        start_program(["true"], pipes=["stdin"], **OPTIONS) as program,
    ):
        program.input.write(bytes(1 << 22))


def test_an_error_of_the_caller_ends_the_program():
    with pytest.raises(KeyError), stream_program(["sh", "-c", "echo $$; exec sleep 600"], **OPTIONS) as output:
        pid = int(output.readline())
        raise KeyError
    assert not os.path.exists(f"/proc/{pid}")
