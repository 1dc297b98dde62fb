# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record all that Ansible sends to one lab host and all that is written to its disk, and search it for secrets.

Stand-ins for ssh and sftp keep the arguments and the input of each call, and lead each forwarded port through a proxy.
"""

from __future__ import annotations

import binascii
import io
import os
import re
import socket
import socketserver
import stat
import threading
import zipfile
import zlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from quorate_lab import Host

_SSH = """\
#!/bin/bash
ask() { exec 9<>/dev/tcp/127.0.0.1/%(port)d; echo "$@" >&9; read -r answer <&9; exec 9<&-; }
words=("$@")
for number in "${!words[@]}"; do
    case ${words[number]} in
    -L | -R) ask "${words[@]:number:2}"; words[number + 1]=$answer ;;
    esac
done
record=$(mktemp -p %(calls)s)
echo "$@" >"$record"
ssh "${words[@]}" < <(exec tee -a "$record" 2>/dev/null)
status=$?
ask ended "$record"
exit $status
"""
_LOOPBACK = "127.0.0.1"
_BASE64 = re.compile(rb"[A-Za-z0-9+/]{24,}")
_GZIP = re.compile(rb"\x1f\x8b\x08")
_PASSWORD = re.compile(rb'"password": ?"([^"]+)"')
_TUNNEL = re.compile(rb"rest:(http://\w+:\w+@127\.0\.0\.1:\d+/)")
#: Where a host has files for the length of a task. The first two are on its disk, the others may be in memory.
_SHORT_LIVED = ("root", "var/tmp", "tmp", "run", "dev/shm")


@dataclass(frozen=True)
class Tunnel:
    """What a module was told about the controller's relay."""

    url: str  #: with its login
    passwords: frozenset[str]


class Haystack:
    """Bytes, and all that Base64, zip and gzip hide in them."""

    def __init__(self) -> None:
        self._origins: dict[bytes, str] = {}

    def add(self, content: bytes, origin: str) -> None:
        if not content or content in self._origins:
            return
        self._origins[content] = origin
        if content.startswith(b"PK\3\4"):
            with suppress(zipfile.BadZipFile), zipfile.ZipFile(io.BytesIO(content)) as archive:
                for name in archive.namelist():
                    self.add(archive.read(name), f"{origin}, {name}")
        for start in _GZIP.finditer(content):
            with suppress(zlib.error):
                self.add(zlib.decompressobj(wbits=31).decompress(content[start.start() :]), f"{origin}, gzip")
        for text in set(_BASE64.findall(content)):
            self.add(binascii.a2b_base64(text + (b"A==" if len(text) % 4 == 1 else b"==")), f"{origin}, Base64")

    def add_files(self, top: Path, seen: set[tuple[int, ...]] | None = None) -> None:
        """Add the regular files of one file system below a directory. `seen` remembers those that need no second look."""
        seen = set() if seen is None else seen
        for directory, below, names in top.walk():
            below[:] = [name for name in below if not os.path.ismount(directory / name)]
            for path in (directory / name for name in names):
                with suppress(FileNotFoundError):
                    status = path.lstat()
                    version = (status.st_dev, status.st_ino, status.st_size, status.st_ctime_ns)
                    # A journal is written through a mapping, which need not change its times.
                    if (
                        stat.S_ISREG(status.st_mode)
                        and status.st_size
                        and (version not in seen or path.suffix == ".journal")
                    ):
                        seen.add(version)
                        self.add(path.read_bytes().rstrip(b"\0"), str(path))

    def find(self, needles: Mapping[bytes, str]) -> dict[str, str]:
        """Return one place for each needle that is here, by its description."""
        contents = list(self._origins.items())
        return {what: origin for needle, what in needles.items() for content, origin in contents if needle in content}

    def __iter__(self) -> Iterator[bytes]:
        return iter(list(self._origins))


class Wiretap:
    """What one host has got.

    Attributes:
        variables: The host variables that make Ansible use the stand-ins.
        forwarded: The number of bytes that went to the host through forwarded ports.
        during_task: Called when a module that has used the relay has ended, before the controller learns of that.
    """

    def __init__(self, directory: Path, host: Host, stack: ExitStack) -> None:
        self.host = host
        self.got = Haystack()
        self.passwords: set[str] = set()
        self.forwarded = 0
        self.during_task: Callable[[Tunnel], None] | None = None
        self._stack = stack
        self._calls = directory / "calls"
        self._calls.mkdir(parents=True)
        self._seen: set[tuple[int, ...]] = set()
        self._errors: list[BaseException] = []
        port = self._serve(0, self._answer)
        programs = {"ssh": _SSH % {"port": port, "calls": self._calls}}
        programs |= {name: f'#!/bin/sh\nexec {name} -S {directory}/ssh "$@"\n' for name in ("sftp", "scp")}
        for name, script in programs.items():
            (directory / name).write_text(script)
            (directory / name).chmod(0o755)
        self.variables = {f"ansible_{name}_executable": str(directory / name) for name in programs}

    def catch_up(self) -> None:
        """Read the whole disk and the late input of calls. Raises what `during_task` or the recording has raised."""
        if self._errors:
            errors, self._errors = self._errors, []
            raise errors[0]
        self.got.add_files(self._calls, self._seen)
        self.got.add_files(self.host.machine.disk, self._seen)
        self._look_at(_SHORT_LIVED)

    def _look_at(self, places: Iterable[str]) -> None:
        for place in places:
            self.got.add_files(self.host.disk / place, self._seen)

    def _serve(self, port: int, handle: Callable[[socket.socket], None]) -> int:
        server = socketserver.ThreadingTCPServer((_LOOPBACK, port), lambda client, *dummy: handle(client))
        server.daemon_threads = True
        self._stack.enter_context(server)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self._stack.callback(server.shutdown)
        return server.server_address[1]

    def _answer(self, client: socket.socket) -> None:
        with client.makefile() as lines:
            request, argument = lines.readline().split()
        answer = ""
        try:
            if request == "ended":
                self._after_call(Path(argument).read_bytes())
            else:
                answer = self._divert(request, argument)
        except BaseException as error:  # for the thread of the test
            self._errors.append(error)
        client.sendall(f"{answer}\n".encode())

    def _after_call(self, sent: bytes) -> None:
        passwords = frozenset(password.decode() for password in _PASSWORD.findall(sent))
        self.passwords |= passwords
        self._look_at(_SHORT_LIVED)
        if self.during_task and (tunnel := _TUNNEL.search(sent)):
            self.during_task(Tunnel(tunnel[1].decode(), passwords))

    def _divert(self, direction: str, forward: str) -> str:
        """Put a proxy at the controller's end of a forward, and return what ssh shall forward instead."""
        address, port, target, target_port = forward.split(":")
        if direction == "-R":
            proxy = self._serve(0, lambda node: self._pass_on(node, int(target_port), is_node=True))
            return f"{address}:{port}:{target}:{proxy}"
        with socket.create_server((_LOOPBACK, 0)) as unused:
            free = unused.getsockname()[1]
        self._serve(int(port), lambda controller: self._pass_on(controller, free, is_node=False))
        return f"{address}:{free}:{target}:{target_port}"

    def _pass_on(self, client: socket.socket, port: int, *, is_node: bool) -> None:
        with suppress(ConnectionRefusedError), socket.create_connection((_LOOPBACK, port)) as server:
            node, controller = (client, server) if is_node else (server, client)
            from_node = threading.Thread(target=_copy, args=(node, controller), daemon=True)
            from_node.start()
            sent = _copy(controller, node)
            self.forwarded += len(sent)
            self.got.add(sent, "a forwarded port")
            from_node.join()


def _copy(source: socket.socket, target: socket.socket) -> bytes:
    chunks = []
    with suppress(OSError):
        while chunk := source.recv(1 << 16):
            chunks.append(chunk)
            target.sendall(chunk)
    with suppress(OSError):
        target.shutdown(socket.SHUT_WR)
    return b"".join(chunks)


@contextmanager
def wiretap(directory: Path, host: Host) -> Iterator[Wiretap]:
    with ExitStack() as stack:
        yield Wiretap(directory, host, stack)


def write_tapped_inventory(tap: Wiretap, path: Path) -> Path:
    """Write the lab's inventory, in which the tapped host has the stand-ins."""
    variables = " ".join(f"{name}={value}" for name, value in tap.variables.items())
    path.write_text(f"{tap.host.name} {variables}\n{tap.host.lab.inventory()}")
    return path
