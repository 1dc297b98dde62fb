# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run an isolated engine in a private directory.

The engine lives in namespaces of its own. It has the addresses that it needs on a loopback device and no link to
anything else, it sees every other file read-only, and it has neither an image nor a runtime, so that no task of a swarm
ever runs in it. Its lifetime is tied to a pipe: when the process that holds the pipe ends for any reason, the kernel
ends every process in the namespaces, mounts and devices go with them, and the folder is removed.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import typing as t
from pathlib import Path

from .. import say
from ..errors import DaemonFailed, MissingLibrary, Refused
from .client import Engine

#: A module may be run with a PATH that has no system programs.
_PATH = os.pathsep.join(
    (os.environ.get("PATH", ""), "/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin")
)
_PROGRAMS = {
    "dockerd": "install the package docker.io or docker-ce",
    "containerd": "install the package containerd or containerd.io",
    **dict.fromkeys(("ip", "ionice", "mount", "sed", "timeout", "unshare"), "run quorate.swarm.prepare"),
}
#: Where the packages of apt and dnf have their shared libraries.
_LIBRARIES = ("usr/lib/*-linux-gnu*", "lib/*-linux-gnu*", "usr/lib64", "lib64")
#: Where the engine sees its folder. The real path may be hidden, or too long for the sockets in it (104 bytes).
_FOLDER_INSIDE = Path("/run/drill")

#: Arguments: the folder, the seconds, the script of the inside, the host name, the addresses. Its standard input is the
#: lifeline.
_OUTSIDE = """
folder=$1 limit=$2 inside=$3
shift 3
timeout --signal=KILL "$limit" nice -n 19 ionice -t -c 3 \\
    unshare --net --mount --pid --ipc --uts --fork --kill-child --mount-proc sh -c "$inside" inside "$folder" "$@"
touch "$folder/ended"
cat >/dev/null
rm -rf "$folder"
"""

#: Arguments: the folder, the host name, the addresses. Process 1 of its namespace: kill -1 spares it and nothing else, and
#: when it ends, all others are killed. Each line of standard input starts the engine, anew if it runs. The folder is
#: mounted at $HOME. Only the engine gets $ENGINE_LIBRARIES, which need not suit the host's other programs.
_INSIDE = r"""
set -eu
cd "$1"
folder=$HOME
echo "$2" >/proc/sys/kernel/hostname
shift 2

# Calls a function with each mount point that stays visible. mountinfo has octal escapes, such as \040 for a space.
each_mount() {
    sed 's/\\/\\0/g' /proc/self/mountinfo | while read -r dummy dummy dummy dummy place dummy; do
        case $place/ in
            /proc/* | /dev/* | /etc/* | /run/* | /tmp/*) ;;
            *) "$1" "$(printf %b "$place")" ;;
        esac
    done
}
# This fails for a mount that is hidden below another one or has just gone, so the result is checked afterwards.
protect() { mount -n -o remount,bind,ro "$1" 2>/dev/null || :; }
require_protected() {
    if { [ -d "$1" ] || [ -f "$1" ]; } && [ -w "$1" ]; then
        echo "cannot make $1 read-only for the private engine"
        exit 1
    fi
}
hide() { mount -n -t tmpfs -o mode=0700 tmpfs "$1"; }

for place in /etc /run /tmp; do hide "$place"; done
mkdir "$folder" /run/dev
mount -n --no-canonicalize --bind . "$folder"
cd /
if [ -d /usr/lib/docker/plugins ]; then hide /usr/lib/docker/plugins; fi
each_mount protect
each_mount require_protected

for device in null zero full random urandom; do
    touch "/run/dev/$device"
    mount -n --bind "/dev/$device" "/run/dev/$device"
done
mount -n --rbind /run/dev /dev
# Of the kernel's settings, only those of this network namespace stay writable.
mount -n --bind /proc/sys/net /proc/sys/net
for name in sys sysrq-trigger irq bus fs acpi scsi; do
    if [ -e "/proc/$name" ]; then
        mount -n --rbind "/proc/$name" "/proc/$name"
        mount -n -o remount,bind,ro "/proc/$name"
    fi
done

ip link set lo up
for address in "$@"; do ip address add "$address" dev lo nodad; done
starts=0
while read -r dummy; do
    kill -KILL -1 2>/dev/null || :
    wait
    starts=$((starts + 1))
    rm -f "$folder/docker.pid" "$folder/docker.sock"
    {
        LD_LIBRARY_PATH=$ENGINE_LIBRARIES \
            dockerd --config-file "$folder/daemon.json" --data-root "$folder/data" --exec-root "$folder/exec$starts" \
            --pidfile "$folder/docker.pid" --host "unix://$folder/docker.sock" --storage-driver vfs --log-level warn \
            --bridge none --iptables=false --ip6tables=false \
            --add-runtime none=/bin/false --default-runtime none </dev/null || :
        touch "$folder/ended"
    } &
done
"""


def _library_folders(root: Path) -> list[Path]:
    """Return the folders of unpacked libraries, relative to the root. A new C library would not suit the host's loader."""
    folders = (folder for pattern in _LIBRARIES for folder in root.glob(pattern))
    return [folder.relative_to(root) for folder in folders if not (folder / "libc.so.6").exists()]


class PrivateEngine:
    """An engine in a folder. Use it in a `with` statement.

    Args:
        folder: An empty folder of mode 0700. It is removed at the end.
        addresses: The IP addresses in the engine's network namespace.
        hostname: The host name in its namespace.
        limit: Seconds after which it ends, whatever happens.
        root: A folder with `usr/bin` and `usr/sbin`, whose programs and libraries are used before those of the host.

    Attributes:
        state: Where its swarm state belongs. It does not exist yet.
        engine: Its API.
    """

    def __init__(
        self, folder: Path, *, addresses: t.Iterable[str], hostname: str, limit: int, root: Path | None = None
    ) -> None:
        self._folder = folder
        self._prefixes = [f"{address}/{128 if ':' in address else 32}" for address in sorted(set(addresses))]
        self._hostname = hostname
        self._limit = limit
        libraries = _library_folders(root) if root else []
        if root and folder in root.parents:
            root = _FOLDER_INSIDE / root.relative_to(folder)
        own = [str(root / place) for place in ("usr/sbin", "usr/bin")] if root else []
        self._path = os.pathsep.join((*own, _PATH))
        self._libraries = os.pathsep.join(str(root / place) for place in libraries) if root else ""
        self._process: subprocess.Popen[bytes] | None = None
        self.state = folder / "data" / "swarm"
        # The descriptor gives the socket a short path on this side too.
        self._descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
        self.engine = Engine(f"unix:///proc/self/fd/{self._descriptor}/docker.sock")

    def __enter__(self) -> PrivateEngine:
        """Prepare the private engine's folder and namespaces. No engine runs yet. See require_programs()."""
        (self._folder / "data").mkdir(mode=0o700)
        (self._folder / "daemon.json").write_text("{}")
        arguments = [str(self._folder), str(self._limit), _INSIDE, self._hostname, *self._prefixes]
        with open(self._folder / "log", "wb") as log:
            # run_command() waits for the end.
            self._process = subprocess.Popen(  # pylint: disable=ansible-bad-function
                ["/bin/sh", "-c", _OUTSIDE, "quorate-swarm-drill", *arguments],
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                cwd="/",
                env={
                    "PATH": self._path,
                    "HOME": str(_FOLDER_INSIDE),
                    "LC_ALL": "C",
                    "ENGINE_LIBRARIES": self._libraries,
                },
                start_new_session=True,  # a closed connection does not end it before it has cleaned up
            )
        return self

    def __exit__(self, *dummy: object) -> None:
        """Stop the engine, and wait until its processes and its folder are gone.

        Raises:
            DaemonFailed: The folder is still there.
        """
        self.engine.close()
        os.close(self._descriptor)
        if self._process is not None and self._process.stdin is not None:
            self._process.stdin.close()
            self._process.wait()
        shutil.rmtree(self._folder, ignore_errors=True)
        if self._folder.exists():
            remedy = "Remove it manually: it contains keys"
            raise DaemonFailed("remove the directory of the test restore", f"{self._folder} still exists", remedy)

    def start(self) -> None:
        """Start the engine, killing a running instance first. Does not wait for its API."""
        self.engine.close()
        if self._process is None or self._process.stdin is None:
            raise RuntimeError("it is used without a with statement")
        self._process.stdin.write(b"start\n")
        self._process.stdin.flush()

    def require_running(self) -> None:
        """Verify that the engine is still running.

        Raises:
            DaemonFailed: The engine has exited. The error quotes the end of its log.
        """
        if (self._folder / "ended").exists():
            lines = (self._folder / "log").read_text(errors="replace").splitlines()
            relevant = [line for line in lines if "level=warn" not in line] or ["no output"]
            cause = "it exited: " + say.quoted(relevant[-1])
            raise DaemonFailed("run a private engine", cause, "Fix the cause, or use another host")


def require_programs() -> None:
    """Verify that a private engine can run on this host.

    Raises:
        Refused: This process is not root's.
        MissingLibrary: A program is missing.
    """
    attempted = "run a private engine on this host"
    if os.geteuid() != 0:
        raise Refused(attempted, "root privileges are required", "Run the task with become")
    missing = [program for program in _PROGRAMS if shutil.which(program, path=_PATH) is None]
    if missing:
        remedy = say.capitalized("; ".join(dict.fromkeys(_PROGRAMS[program] for program in missing)))
        raise MissingLibrary(attempted, f"these programs are missing: {', '.join(missing)}", remedy)
