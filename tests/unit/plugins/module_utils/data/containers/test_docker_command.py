# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The streams of the docker command, with real shells behind a stand-in that loses output as the engine does."""

from __future__ import annotations

import contextlib
import io
import random
import shlex
import subprocess
import sys
import tarfile
import time
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.docker_command import DockerCommand, OneOff
from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.image_archive import (
    ImageArchive,
    lacks_layers,
)
from ansible_collections.quorate.swarm.plugins.module_utils.data.containers.scripts import Script
from ansible_collections.quorate.swarm.plugins.module_utils.data.store.streams import Delivered
from ansible_collections.quorate.swarm.plugins.module_utils.errors import CopyFailed
from ansible_collections.quorate.swarm.plugins.module_utils.wait import wait_for
from ansible_collections.quorate.swarm.tests.unit.fake_docker import FakeDocker, Image
from ansible_collections.quorate.swarm.tests.unit.fake_docker_program import LINGER
from ansible_collections.quorate.swarm.tests.unit.programs import needs

PARAMS = {"docker_host": "unix:///nonexistent/docker.sock", "transfer_timeout": 120}
WORDS = {"attempted": "run it", "remedy": "Correct it"}
CONTENT = random.Random(1).getrandbits(800_000).to_bytes(100_000, "big")
SHELLS = [pytest.param(name, marks=needs(name)) for name in ("dash", "bash")]
without_pipefail = pytest.mark.skipif(
    subprocess.run(
        ["sh", "-c", "command -v dash && ! dash -c 'set -o pipefail'"], capture_output=True, check=False
    ).returncode,
    reason="needs a dash without pipefail",
)


@pytest.fixture(name="docker", autouse=True)
def _docker(tmp_path, monkeypatch):
    fake = FakeDocker(tmp_path / "docker", monkeypatch)
    fake.add(Image(), "app:1")
    return fake


def dump(script, *, stall=0, **params):
    with DockerCommand({**PARAMS, **params}).dump("task", script, targets=["/a b", "/c"], attempted="dump") as chunks:
        time.sleep(stall)
        return b"".join(chunks)


def sending(content, padding=0):
    return lambda write: (write(content), Delivered(len(content), padding))[1]


def restore(script, content=CONTENT, *, padding=0, image="app:1"):
    DockerCommand(PARAMS).restore(OneOff(image, "", {}, {}), script, sending(content, padding), **WORDS)


def check(script):
    DockerCommand(PARAMS).check(OneOff("app:1", "", {}, {}), script, **WORDS)


def test_a_reader_that_stalls_loses_nothing(tmp_path):
    (tmp_path / "rows").write_bytes(CONTENT)
    assert dump(f"cat {tmp_path}/rows", stall=LINGER + 0.9) == CONTENT


@pytest.mark.parametrize("limit", [1, 999, 1000, 1020, 1043])
def test_output_that_breaks_off_fails(docker, limit):
    docker.set(output_limit=limit)
    with pytest.raises(CopyFailed, match="broke off"):
        dump("head -c 1000 /dev/zero")


def test_the_trailer_is_found_wherever_the_chunks_end():
    rng = random.Random(2)
    for size in (0, 1, 980, 1024, 3000):
        for dummy in range(30):
            script, confirmed = Script("dump"), []
            stream = io.BytesIO(
                CONTENT[:size] + f"<end of {script.variables['QUORATE_SWARM_RUN']}> status 0\n".encode()
            )
            chunks = iter(lambda stream=stream: stream.read(rng.randint(1, 60)), b"")
            assert b"".join(script.dumped(chunks, confirmed.append)) == CONTENT[:size]
            assert (confirmed, script.status, script.loss) == ([True], 0, "")


@pytest.mark.parametrize(
    ("rest", "loss"), [("5 bytes copied\n", "wrote 5 bytes, but 4 arrived"), ("\nlate", "background")]
)
def test_a_dump_must_have_the_length_that_its_trailer_gives(rest, loss):
    script = Script("dump")
    list(script.dumped([f"rows<end of {script.variables['QUORATE_SWARM_RUN']}> status 0 {rest}".encode()], bool))
    assert loss in script.loss


@pytest.mark.parametrize("shell", SHELLS)
def test_a_dump_needs_nothing_but_a_shell(docker, shell):
    docker.limit_tools(shell)
    assert dump('printf "%s\\0" "$QUORATE_SWARM_TARGETS"; read -r line || exit 0; exit 1') == b"/a b\n/c\0"
    with pytest.raises(CopyFailed, match="status 3: no such table"):
        dump("echo half; echo no such table >&2; exit 3")


def test_a_dump_may_print_its_environment_and_write_from_the_background():
    assert dump("env; (sleep 0.2; echo late) &").endswith(b"\nlate\n")


def test_no_script_is_in_the_arguments(docker):
    dump("echo hunter2")
    check("echo hunter2")
    assert "hunter2" not in str(docker.calls)


@pytest.mark.parametrize("run", [dump, check, restore])
@pytest.mark.parametrize("shell", SHELLS)
def test_a_failure_inside_a_pipeline_counts(docker, shell, run):
    docker.limit_tools(shell, "bash", "cat", "tee", "wc")
    with pytest.raises(CopyFailed, match="status 7"):
        run("(cat >/dev/null; echo half; exit 7) | cat")


@without_pipefail
def test_bash_stands_in_for_dash_without_changing_the_script(docker):
    docker.limit_tools("dash", "bash", "cat")
    assert dump(r"echo 'a\tb' | cat") == b"a\tb\n"
    with pytest.raises(CopyFailed, match="status 1"):
        dump("rows=$(false; echo none); echo $rows | cat")


@without_pipefail
@pytest.mark.parametrize(
    "script",
    ["false|cat", "false |\n cat", 'echo "$(false | cat)"', "echo `false | cat`", r"echo \\| cat", "echo '>'|cat"],
)
def test_a_pipeline_is_refused_if_no_shell_can_judge_it(docker, tmp_path, script):
    docker.limit_tools("dash", "cat")
    with pytest.raises(CopyFailed, match=r"has a pipeline.*Add bash"):
        dump(f": > {tmp_path}/begun\n{script}")
    assert not (tmp_path / "begun").exists()


@without_pipefail
def test_other_bars_are_no_pipeline(docker):
    docker.limit_tools("dash", "cat")
    script = r"""
        false || echo 'a|b' "c | d" e\|f $((1 | 2)) >| /dev/stdout  # it's not | one
        case b in a | b) echo "${UNSET:-g|h}" ;; esac
        cat <<END
i | j
END"""
    assert dump(script) == b"a|b c | d e|f 3\ng|h\ni | j\n"


def hanging(directory):
    """A dump whose processes note their IDs: one ignores SIGTERM, and one has left the session and lost its parent."""
    note = f"echo $$ >> {directory}/pids; exec sleep 600"
    return f"""
        (setsid sh -c '{note}' &)
        env -i /bin/sh -c '{note}' &
        sh -c 'trap "" TERM; {note}' &
        echo begun
        wait"""


def wait_until_begun(directory):
    file = directory / "pids"
    return wait_for(
        lambda: file.read_text().split() if file.exists() else [],
        lambda pids: len(pids) == 3,
        attempted="",
        timeout=60,
        sleep=0.05,
    )


def alive(pids):
    found = []
    for pid in pids:
        with contextlib.suppress(OSError):
            found += [pid] if Path(f"/proc/{pid}/stat").read_text().split()[2] != "Z" else []
    return found


def ended(pids):
    return wait_for(lambda: not alive(pids), bool, attempted="end the dump", timeout=60, sleep=0.1)


@contextlib.contextmanager
def expiring(script, monkeypatch):
    """Run a dump whose time limit is reached at the end of the block."""
    timer = mock.Mock()
    monkeypatch.setattr("threading.Timer", timer)
    running = DockerCommand(PARAMS).dump("task", script, targets=[], attempted="dump")
    with pytest.raises(CopyFailed, match="did not finish within 120 s"), running as chunks:
        yield
        seconds, expire = timer.call_args[0]
        assert seconds == 120
        expire()
        list(chunks)


@pytest.mark.parametrize("shell", SHELLS)
def test_the_time_limit_ends_a_dump_with_its_children(docker, tmp_path, monkeypatch, shell):
    docker.limit_tools(shell, "cat", "sleep", "setsid", "env")
    with expiring(hanging(tmp_path), monkeypatch):
        pids = wait_until_begun(tmp_path)
    assert ended(pids)


def test_a_dump_ends_when_its_module_is_killed(tmp_path):
    code = f"""import sys; sys.path = {sys.path!r}
from {DockerCommand.__module__} import DockerCommand
with DockerCommand({PARAMS!r}).dump("task", sys.argv[1], targets=[], attempted="") as chunks: list(chunks)"""
    with subprocess.Popen([sys.executable, "-c", code, hanging(tmp_path)]) as module:
        pids = wait_until_begun(tmp_path)
        module.kill()
    assert ended(pids)


def test_an_ended_dump_can_clean_up(tmp_path, monkeypatch):
    script = f"trap 'echo $? > {tmp_path}/status' EXIT; sh -c ': > {tmp_path}/begun; exec sleep 600'"
    with expiring(script, monkeypatch):
        wait_for((tmp_path / "begun").exists, bool, attempted="begin", timeout=60, sleep=0.05)
    assert (tmp_path / "status").read_text() == "143\n"


@pytest.mark.parametrize("tools", [("cat", "dd"), ("cat", "tee", "wc"), ("cat",)])
@pytest.mark.parametrize("shell", SHELLS)
def test_a_restore_command_gets_all_bytes(docker, tmp_path, shell, tools):
    docker.limit_tools(shell, *tools)
    restore(f"cat > {tmp_path}/rows; echo received 1 unread 2")
    assert (tmp_path / "rows").read_bytes() == CONTENT


@pytest.mark.parametrize("tools", [["dd"], ["tee", "wc"]])
def test_input_that_breaks_off_fails(docker, tools):
    docker.limit_tools("sh", "cat", *tools)
    docker.set(input_limit=99_999)
    with pytest.raises(CopyFailed, match="received 99999 of 100000 bytes"):
        restore("cat > /dev/null")


@pytest.mark.parametrize("tools", [["dd"], ["tee", "wc"]])
def test_a_restore_command_may_skip_only_padding(docker, tools):
    docker.limit_tools("sh", *tools)
    restore("read -r line", b"abc\n\0\0", padding=2)
    with pytest.raises(CopyFailed, match="only 4 of 7 bytes"):
        restore("read -r line", b"abc\nd\0\0", padding=2)
    with pytest.raises(CopyFailed, match="only 0 of 2 bytes"):
        restore("true", b"\0\0", padding=2)


def test_a_missing_image_is_not_blamed_on_the_command():
    with pytest.raises(CopyFailed, match=r"Unable to find image.*can run image other:1") as failed:
        restore("cat", b"", image="other:1")
    assert "Correct it" not in str(failed.value)


@pytest.mark.parametrize(
    ("workspace", "is_confined"), [("volumes/scratch/_data", True), (".quorate-swarm-restore-1", False)]
)
def test_selinux_confines_a_command_unless_it_works_outside_the_volumes(docker, tmp_path, workspace, is_confined):
    DockerCommand(PARAMS).check(OneOff("app:1", "", {"/data": tmp_path / workspace / "content"}, {}), "true", **WORDS)
    assert ("label=disable" not in str(docker.calls)) == is_confined


def save(name):
    with DockerCommand(PARAMS).save(name, attempted="save") as chunks:
        return b"".join(chunks)


def test_an_image_is_saved_unchanged():
    assert save("app:1") == Image().archive


def test_an_image_that_breaks_off_or_lacks_a_layer_is_not_saved(docker):
    with pytest.raises(CopyFailed, match="lacks blobs/sha256/") as error:
        save(docker.add(Image(b"other", with_layer=False)))
    assert lacks_layers(error.value)
    docker.set(output_limit=4096)
    with pytest.raises(CopyFailed, match="breaks off") as error:
        save("app:1")
    assert not lacks_layers(error.value)


def test_every_cut_of_an_image_is_noticed():
    whole = Image().archive
    for size in [*range(0, len(whole), 128), len(whole) - 1]:
        for error in (b"", b'{"errorDetail":{"message":"input/output error"}}\r\n' * 30):
            archive = ImageArchive()
            archive.feed(whole[:size] + error)
            assert archive.problem, size


def test_the_size_of_a_large_layer_is_taken_from_its_extended_header():
    layer = tarfile.TarInfo("large")
    layer.size, archive, chunk = 8 << 30, ImageArchive(), b"x" * (1 << 20)
    archive.feed(layer.tobuf(tarfile.PAX_FORMAT))
    assert sum(len(archive.feed(chunk)) for dummy in range(8 << 10)) == layer.size
    archive.feed(Image().archive)
    assert archive.problem == ""


def test_an_archive_passes_in_any_chunks():
    rng, image, ids = random.Random(3), Image(), set()
    for dummy in range(20):
        archive, stream = ImageArchive(ids.add), io.BytesIO(image.archive)
        chunks = iter(lambda stream=stream: stream.read(rng.randint(1, 1500)), b"")
        assert b"".join(map(archive.feed, chunks)) == image.archive and not archive.problem
    assert ids == set(image.ids.values())


@pytest.mark.parametrize("store", ["classic", "containerd"])
def test_a_load_moves_no_tag(docker, store):
    docker.set(store=store)
    before, older = docker.state["tags"], Image(b"older", tag="app:1")
    assert DockerCommand(PARAMS).load(sending(older.archive), attempted="load") == older.ids[store]
    assert docker.state["tags"] == before


def test_a_load_fails_for_half_an_archive_and_for_layers_that_were_not_unpacked(docker):
    with pytest.raises(CopyFailed, match="breaks off"):
        DockerCommand(PARAMS).load(sending(Image().archive[:-1024]), attempted="load")
    docker.set(load_message="Error unpacking image sha256:1: no space left on device\n")
    with pytest.raises(CopyFailed, match="no space left"):
        DockerCommand(PARAMS).load(sending(Image().archive), attempted="load")


@pytest.mark.parametrize(
    ("given", "options"),
    [
        ({"ca_path": "/ca"}, []),
        ({"tls": True}, ["--tls", "--tlsverify=false", '--tlscacert=""']),
        (
            {"validate_certs": True, "ca_path": "/ca", "client_cert": "/cert", "client_key": "/key"},
            ["--tls", "--tlsverify=true", "--tlscacert=/ca", "--tlscert=/cert", "--tlskey=/key"],
        ),
    ],
)
def test_the_command_gets_the_tls_options(docker, given, options):
    command = DockerCommand({**PARAMS, "docker_host": "tcp://127.0.0.1:2376", **given})
    start = ["--host", "tcp://127.0.0.1:2376", *options]
    assert command.image_id("app:1")
    assert docker.calls[0][: len(start) + 1] == [*start, "image"]
    assert shlex.split(command.unpause_command("task", None)) == ["docker", *start, "unpause", "task"]
