# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The lifeline and the folder. What happens inside takes namespaces: the scenarios test it on real hosts."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Callable

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.engine import private as module
from ansible_collections.quorate.swarm.plugins.module_utils.errors import DaemonFailed, MissingLibrary, Refused

# Takes the place of the inside, and never runs it: outside of a namespace it would end every process of the host.
UNSHARE = """#!/bin/sh
while [ "$1" != inside ]; do shift; done
folder=$2
shift 2
echo "$@" >"$folder/arguments"
while read -r line; do
    echo "$line" >>"$folder/starts"
    if [ -e "$folder/fail" ]; then
        echo 'time="now" level=warning msg="all is well"'
        echo 'failed to start daemon: no luck'
        echo 'time="now" level=warning msg="good bye"'
        exit 1
    fi
done
"""
HOLDER = """
import sys, time
from pathlib import Path
from ansible_collections.quorate.swarm.plugins.module_utils.engine import private as module
module._PATH = sys.argv[2]
with module.PrivateEngine(Path(sys.argv[1]), addresses=["192.0.2.1"], hostname="m1", limit=60) as private:
    private.start()
    time.sleep(60)
"""


@pytest.fixture
def path(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> str:
    """A PATH on which there are all programs, and an unshare that shares everything."""
    programs = tmp_path / "bin"
    programs.mkdir()
    for name in ("dockerd", "containerd", "ip", "ionice", "mount"):
        (programs / name).write_text("#!/bin/sh\n")
    (programs / "ionice").write_text('#!/bin/sh\nshift 3\nexec "$@"\n')
    (programs / "unshare").write_text(UNSHARE)
    for program in programs.iterdir():
        program.chmod(0o755)
    path = f"{programs}{os.pathsep}{os.environ['PATH']}"
    monkeypatch.setattr(module, "_PATH", path)
    return path


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    folder = tmp_path / "drill"
    folder.mkdir(mode=0o700)
    return folder


def engine_in(folder: Path, limit: int = 60) -> module.PrivateEngine:
    return module.PrivateEngine(folder, addresses=["192.0.2.1", "2001:db8::1"], hostname="m1", limit=limit)


def eventually(condition: Callable[[], bool]) -> None:
    end = time.monotonic() + 20
    while not condition():
        if time.monotonic() > end:
            raise AssertionError("timed out after 20 s")
        time.sleep(0.02)


def test_engine_is_started_in_its_folder_and_all_is_gone_afterwards(path: str, folder: Path) -> None:
    with engine_in(folder) as private:
        assert private.state == folder / "data" / "swarm"
        assert Path(private.engine.base_url[len("unix://") :]).resolve() == folder / "docker.sock"
        private.start()
        private.start()
        eventually(lambda: (folder / "starts").exists() and (folder / "starts").read_text() == "start\nstart\n")
        assert (folder / "arguments").read_text() == "m1 192.0.2.1/32 2001:db8::1/128\n"
        assert (folder / "daemon.json").read_text() == "{}"
        private.require_running()
    assert not folder.exists()


def test_programs_of_another_engine_come_first(path: str, folder: Path, tmp_path: Path) -> None:
    program = tmp_path / "other/usr/sbin/unshare"
    program.parent.mkdir(parents=True)
    program.write_text(f"#!/bin/sh\ntouch {folder}/other\n")
    program.chmod(0o755)
    with module.PrivateEngine(folder, addresses=[], hostname="m1", limit=60, root=tmp_path / "other"):
        eventually((folder / "other").exists)


@pytest.mark.parametrize("place", ["usr/lib/x86_64-linux-gnu", "usr/lib64"])
def test_unpacked_libraries_are_named_as_the_engine_sees_them(path: str, folder: Path, tmp_path: Path, place) -> None:
    (folder / "packages" / place).mkdir(parents=True)
    (folder / "packages/lib64").mkdir()
    (folder / "packages/lib64/libc.so.6").touch()
    script = f'#!/bin/sh\necho "$ENGINE_LIBRARIES,$LD_LIBRARY_PATH" >{tmp_path}/seen\n'
    (tmp_path / "bin/unshare").write_text(script)
    with module.PrivateEngine(folder, addresses=[], hostname="m1", limit=60, root=folder / "packages"):
        eventually((folder / "ended").exists)
    assert (tmp_path / "seen").read_text() == f"/run/drill/packages/{place},\n"


def test_it_is_gone_after_an_error(path: str, folder: Path) -> None:
    with pytest.raises(ZeroDivisionError), engine_in(folder) as private:
        private.start()
        raise ZeroDivisionError
    assert not folder.exists()


def test_last_words_of_an_engine_that_ends(path: str, folder: Path) -> None:
    with engine_in(folder) as private:
        (folder / "fail").touch()
        private.start()
        eventually((folder / "ended").exists)
        with pytest.raises(DaemonFailed, match="it exited: failed to start daemon: no luck") as caught:
            private.require_running()
        assert "all is well" not in str(caught.value)
    assert not folder.exists()


def test_it_ends_after_its_time(path: str, folder: Path) -> None:
    with engine_in(folder, limit=1) as private:
        private.start()
        eventually((folder / "ended").exists)
        with pytest.raises(DaemonFailed, match="it exited"):
            private.require_running()


def test_nothing_is_left_when_its_holder_is_killed(path: str, folder: Path) -> None:
    with subprocess.Popen([sys.executable, "-c", HOLDER, str(folder), path]) as holder:
        eventually((folder / "starts").exists)
        holder.kill()
    eventually(lambda: not folder.exists())


def test_folder_that_stays_is_told(path: str, folder: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module, "_OUTSIDE", "cat >/dev/null")
    monkeypatch.setattr(module.shutil, "rmtree", lambda *args, **more: None)
    with pytest.raises(DaemonFailed, match=f"{folder} still exists.* it contains keys"), engine_in(folder):
        pass


def test_it_takes_root(path: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module.os, "geteuid", lambda: 0)
    module.require_programs()
    monkeypatch.setattr(module.os, "geteuid", lambda: 1000)
    with pytest.raises(Refused, match="root privileges are required"):
        module.require_programs()


def test_missing_program_is_named(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(module.os, "geteuid", lambda: 0)
    monkeypatch.setattr(module, "_PATH", str(tmp_path))
    with pytest.raises(MissingLibrary, match=r"dockerd, containerd, ip, .* docker.io or docker-ce.*swarm\.prepare"):
        module.require_programs()
