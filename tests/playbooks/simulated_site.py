# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated world with a controller that runs playbooks and checks their output."""

from __future__ import annotations

import json
import re
import signal
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from forms import differences
from simulated.call import Call
from simulated_modules import MODULES
from simulated_swarm import BACKUP_PASSWORD, World

#: The status of a run that was killed.
KILLED = -signal.SIGKILL
#: An unlock key, a join token or the password of the backups.
SECRET = re.compile(f"SWMKEY-1|SWMTKN-1|{BACKUP_PASSWORD}")
#: What Ansible, Jinja and Python say when the collection is wrong, and not its user or a host.
DEFECT = re.compile(
    r"Traceback|\b[A-Z]\w+Error\b|is undefined|has no attribute|invalid input|templating|Unsupported parameters"
)
#: A command without the inventory of the run. Only a quotation may have one.
INCOMPLETE = re.compile(r"(?<!, see )ansible-playbook quorate\.swarm\.")
#: The lines of a playbook that Ansible shows with an error.
LISTING = re.compile(r"^\d+ .*", re.MULTILINE)


@dataclass(frozen=True)
class Run:
    """How a run of ansible-playbook ended."""

    status: int
    output: str


class Site:
    """A world with a controller, which has an inventory of its hosts and runs playbooks."""

    def __init__(self, folder: Path, ansible: subprocess.Popen[str]) -> None:
        (folder / "world").mkdir()
        (folder / "world/answers").touch()
        self.world = World(folder / "world")
        self.ansible = ansible
        self.callback = "default"
        self.environment: dict[str, str] = {}
        self.variables: dict[str, Any] = {}  #: of all hosts in the inventory
        self.groups: dict[str, Any] = {}  #: further groups of the inventory, in its format
        self.controller = folder / "controller"
        self.controller.mkdir()
        (self.world.folder / "vault-password").write_text("simulated")

    def play(self, playbook: str | Path, *arguments: str, **options: Any) -> Run:
        """Run a playbook of the collection as a user does.

        Args:
            playbook: Its name, without the collection; or the path of another one.
            arguments: Of the command line. Those of the form name=value are given by -e, so the value is a text.
            options: Variables of the collection, with their types.
        """
        words = [word for text in arguments for word in (["-e", text] if "=" in text and text[0] != "-" else [text])]
        folder = self.world.folder
        output, results = folder / "output", folder / "results"
        (folder / "inventory.json").write_text(json.dumps(self.inventory()))
        (folder / "options.json").write_text(json.dumps(options))
        output.unlink(missing_ok=True)
        results.write_text("")
        self.world.write()
        name = str(playbook) if isinstance(playbook, Path) else f"quorate.swarm.{playbook}"
        command = ["-i", str(folder / "inventory.json"), "--vault-password-file=../world/vault-password", name]
        run = {
            "arguments": [*command, "-e", "@../world/options.json", *words],
            "directory": str(self.controller),
            "callback": self.callback,
            "environment": self.environment,
            "output": str(output),
            "world": str(folder),
        }
        assert self.ansible.stdin and self.ansible.stdout
        print(json.dumps(run), file=self.ansible.stdin, flush=True)
        status = int(self.ansible.stdout.readline())
        with self.world.locked():
            self.world.read()
        self.check_answers()
        said = output.read_text(errors="replace")
        assert not DEFECT.search(LISTING.sub("", said)) or "-vvvv" in arguments, said
        assert not INCOMPLETE.search(said), said
        shown = said + results.read_text()
        secret = SECRET.search(shown)
        assert not secret, f"{playbook} shows a secret: {shown[: secret.start()][-500:]}"
        return Run(status, said)

    def calls_of(self, module: str) -> list[dict[str, Any]]:
        """Return the options of each call of a module, in order."""
        calls = map(json.loads, (self.world.folder / "calls").read_text().splitlines())
        return [options for dummy, name, options in calls if name == module]

    def check_answers(self) -> None:
        """See that the simulated modules have answered as the real ones would."""
        with (self.world.folder / "answers").open("r+") as answers:
            for line in answers:
                module, answer = json.loads(line)
                assert not module.startswith("swarm_") or not differences(module, answer)
            answers.truncate(0)

    def everything(self) -> dict[str, object]:
        """All that a playbook could change."""
        folders = (self.world.folder / "hosts", self.controller)
        files = {str(file): file.read_bytes() for folder in folders for file in folder.rglob("[!.]*") if file.is_file()}
        return json.loads(json.dumps(self.world.hosts | self.world.swarms)) | files

    def add_archive(self, name: str) -> Path:
        """Back up a host, and return the archive."""
        options: dict[str, Any] = {"directory": "/var/backups/quorate-swarm", "method": "cold", "leader": "stop"}
        options["allow_control_plane_outage"] = True
        call = Call(self.world, name, options, check=False)
        return call.path(MODULES["swarm_backup"](call)["archive"])

    def add_recovery_point(self, options: Mapping[str, Any]) -> None:
        """Back up the data."""
        run = self.play("backup_data", **options)
        assert run.status == 0, run.output

    def inventory(self) -> Mapping[str, Any]:
        """The hosts in their groups."""
        groups: dict[str, dict[str, Any]] = {}
        for name, host in self.world.hosts.items():
            groups.setdefault(host["group"], {"hosts": {}})["hosts"][name] = {"ansible_host": host["address"]}
        variables: dict[str, Any] = {
            "ansible_become": False,
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "ansible_remote_tmp": str(self.world.folder / "tmp"),
            "swarm_backup_password": BACKUP_PASSWORD,
        }
        return {"all": {"vars": variables | self.variables, "children": groups | self.groups}}
