# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An unprivileged user of the controller, with Ansible's defaults. The account exists only for its own processes."""

from __future__ import annotations

import os
import shlex
import shutil
import stat
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from . import inventory, newest_tools, profiles
from .kinds import Kind
from .lab import Lab
from .process import execute

_ID = 64123


class ControllerUser:
    """Reaches the hosts of *lab*, which need a profile. *ansible* is the directory of Ansible's programs.

    The user can also read the directories *shared*, even below one that is closed to others, such as /root. In a
    lab of the profile `newest`, the user has the newest restic and rclone.
    """

    def __init__(self, lab: Lab, ansible: Path, shared: Sequence[Path] = ()) -> None:
        self.home = lab.files.user_home
        programs = _program_directories(lab)
        self.environment = {
            "HOME": str(self.home),
            "PATH": ":".join(map(str, (ansible, *programs, "/usr/local/bin:/usr/bin:/bin"))),
            "LC_ALL": "C.UTF-8",
            "PYTHONPYCACHEPREFIX": str(self.home / ".cache/python"),  # the user cannot write beside the sources
        }
        self._lab = lab
        python = (ansible / "python").resolve().parents[1]
        self._shared = sorted({path.resolve() for path in (self.home, ansible.parent, python, *programs, *shared)})
        self._passwd = lab.files.directory / "passwd"
        account = f"{profiles.USER}:x:{_ID}:{_ID}::{self.home}:/bin/bash\n"
        self._passwd.write_text(Path("/etc/passwd").read_text() + account)
        self._passwd.chmod(0o644)
        (self.home / ".ssh").mkdir(mode=0o700, parents=True, exist_ok=True)
        self._key = Path(shutil.copy(lab.files.key, self.home / ".ssh/id_ed25519"))
        self.give(self.home)

    def give(self, path: Path) -> None:
        """Make the user the owner of a file or a tree."""
        execute(["chown", "-hR", f"{_ID}:{_ID}", str(path)])

    def write(self, name: str, text: str) -> None:
        """Write a private file below the home directory."""
        file = self.home / name
        file.touch(mode=0o600)
        file.write_text(text)
        self.give(file)

    def foreign_files(self) -> list[Path]:
        """Return what belongs to another user below the home directory."""
        return [path for path in self.home.rglob("*") if path.lstat().st_uid != _ID]

    def learn_hosts(self, names: Mapping[str, str]) -> None:
        """Write an ssh configuration in which each name leads to a host of the lab."""
        lines = ["StrictHostKeyChecking accept-new"]
        for name, host in ((name, self._lab.host(each)) for name, each in names.items()):
            lines += [f"Host {name}", f"HostName {host.address}"]
            if host.kind.profile is profiles.HARDENED:
                lines += [f"Port {profiles.HARDENED_PORT}", f"ProxyCommand {inventory.bastion_command(self._key)}"]
        self.write(".ssh/config", "\n".join([*lines, ""]))
        self.write(".ssh/known_hosts", "")

    def write_inventory(self, variables: Mapping[str, str]) -> None:
        """Write the file `inventory` with the present hosts, and these variables for all."""
        self.learn_hosts({name: name for name in self._lab.hosts})
        lines = []
        for group, names in inventory.default_groups(list(self._lab.hosts)).items():
            lines.append(f"[{group}]")
            for name in names:
                required = inventory.required_variables(self._lab.files, self._lab.host(name).kind.profile)
                lines.append(inventory.host_line(name, required))
        variables = {"swarm_backup_password": inventory.BACKUP_PASSWORD, **variables}
        lines += ["[all:vars]", *(f"{name}={value}" for name, value in variables.items())]
        self.write("inventory", "\n".join([*lines, ""]))

    def command(self, *argv: str) -> list[str]:
        """Return the command with which root runs *argv* as this user, in the home directory. It ends with its caller."""
        script = [
            shlex.join(["mount", "--bind", str(self._passwd), "/etc/passwd"]),
            *self._opening_commands(),
            shlex.join(["cd", str(self.home)]),
            f'exec setpriv --reuid={_ID} --regid={_ID} --clear-groups --pdeathsig=KILL "$@"',
        ]
        return ["unshare", "--mount", "--propagation=slave", "bash", "-ec", "\n".join(script), "user", *argv]

    def _opening_commands(self) -> Iterator[str]:
        """Replace each closed directory by an open one that has only what is shared."""
        behind = {path: closed for path in self._shared if (closed := _first_closed(path))}
        for number, path in enumerate(behind, 10):
            yield f"exec {number}<{shlex.quote(str(path))}"
        for closed in set(behind.values()):
            yield shlex.join(["mount", "-t", "tmpfs", "-o", "mode=755", "shared", str(closed)])
        for number, path in enumerate(behind, 10):
            yield shlex.join(["mkdir", "-p", str(path)])
            yield shlex.join(["mount", "--no-canonicalize", "--bind", f"/proc/self/fd/{number}", str(path)])
            yield f"exec {number}<&-"


def _program_directories(lab: Lab) -> list[Path]:
    """Return the directories with the programs that replace those of the lab machine."""
    if Kind.parse(lab.engine).profile is not profiles.NEWEST:
        return []
    return [newest_tools.restic(lab.files.home).parent, newest_tools.rclone(lab.files.home).parent]


def _first_closed(path: Path) -> Path | None:
    return next((parent for parent in reversed(path.parents) if not os.stat(parent).st_mode & stat.S_IXOTH), None)
