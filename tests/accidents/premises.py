# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A lab that serves one seed after another, and the terminal of its operator."""

from __future__ import annotations

import json
import re
import time
from pathlib import Path

from accidents.driver import Reply
from accidents.stack import DIRECTORIES, deploy_file, sleeper
from helpers.health import DEFECT
from soak.controller import Controller

from quorate_lab import Lab
from quorate_lab.process import wait_until

_BRIDGE_ADDRESS = "172.17.0.1"
_BYSTANDER = "monitoring"
#: What `health` would say about any lab of two hosts.
_ACCEPTED = ("single_manager", "ipvs_missing", DEFECT)
#: Seconds after which the operator interrupts a docker command that waits for a service.
_DOCKER_PATIENCE = 30
_REMOVE_OBJECTS = f"""
    docker service ls --format '{{{{.Name}}}}' | grep -v ^{_BYSTANDER}_ | xargs -r docker service rm
    docker secret ls -q | xargs -r docker secret rm
    docker config ls -q | xargs -r docker config rm
    docker network ls -qf label=com.docker.stack.namespace -f driver=overlay --format '{{{{.Name}}}}' |
        grep -v ^{_BYSTANDER}_ | xargs -r docker network rm"""
_REMOVE_DATA = f"""
    docker volume ls -q | xargs -r docker volume rm && rm -rf {DIRECTORIES} && [ -z "$(docker volume ls -q)" ]"""


class Premises:
    """A manager and a worker, with a service of another stack that no remedy may touch."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self._is_sound = False
        self._has_bridge_address = False

    def prepare(self, *, has_bridge_address: bool = False) -> None:
        """Remove what the last seed has left. The hosts are replaced if that seed has not called `release`."""
        can_stay, self._is_sound = self._is_sound and not has_bridge_address, False
        self._has_bridge_address = has_bridge_address
        if can_stay:
            self._clean()
            return
        self.lab.down()
        self.lab.up(managers=1, workers=1, form_swarm=False)
        addresses = {"m1": {"AdvertiseAddr": _BRIDGE_ADDRESS}} if has_bridge_address else {}
        self.lab.form_swarm(autolock=False, addresses=addresses)
        agent = sleeper()
        agent["deploy"]["placement"]["constraints"] = ["node.role == manager"]
        deploy_file(self.lab.hosts["m1"], _BYSTANDER, {"services": {"agent": agent}})

    def release(self) -> None:
        """Say that nothing has happened to the hosts themselves."""
        self._is_sound = True

    def inventory(self, repository: Path) -> str:
        text = self.lab.inventory()
        if self._has_bridge_address:  # whoever knows this variable does not make that mistake
            text = re.sub(r" swarm_advertise_address=\S+", "", text)
        return f"{text}swarm_data_repository={repository}\nswarm_accepted_findings={json.dumps(_ACCEPTED)}\n"

    def _clean(self) -> None:
        manager = self.lab.hosts["m1"]
        scripts = [(manager, _REMOVE_OBJECTS), *((host, _REMOVE_DATA) for host in self.lab.hosts.values())]
        for host, script in scripts:
            wait_until(
                lambda host=host, script=script: not host.run(script, check=False).returncode,
                timeout=90,
                what=f"the last stack to leave {host.name}",
                interval=1,
            )
        for node in manager.api("GET", "/nodes")[1]:
            spec = {**node["Spec"], "Labels": {}, "Availability": "active"}
            manager.api("POST", f"/nodes/{node['ID']}/update?version={node['Version']['Index']}", spec)


class Terminal(Controller):
    """Runs command lines as they are, and keeps a transcript. Docker's commands run on the manager."""

    def __init__(self, premises: Premises, collections: Path, home: Path, cache: Path, transcript: Path) -> None:
        super().__init__(collections, home, cache)
        del self._environment["QUORATE_SUMMARY_WIDTH"]
        self._lab = premises.lab
        self._transcript = transcript
        self.inventory.write_text(premises.inventory(home / "repository"))

    def playbook(self, name: str, **variables: str) -> str:
        """Return the command line of a playbook."""
        options = "".join(f" -e {variable}={value}" for variable, value in variables.items())
        return f"ansible-playbook -i {self.inventory} quorate.swarm.{name}{options}"

    def shell(self, command: str) -> Reply:
        self.note(f"$ {command}")
        if command.startswith("docker "):
            argv = ["timeout", str(_DOCKER_PATIENCE), "sh", "-c", f"exec 2>&1; {command}"]
            ended = self._lab.hosts["m1"].run(argv, check=False)
            reply = Reply(ended.returncode, ended.stdout)
        else:
            run = self._launch("", ["sh", "-c", command], self.home / "output.log").finish()
            reply = Reply(run.status, run.output)
        self.note(f"exit {reply.status}", reply.output)
        return reply

    def note(self, line: str, output: str = "") -> None:
        with self._transcript.open("a") as transcript:
            transcript.write(f"{output}== {time.strftime('%H:%M:%S', time.gmtime())} {line}\n")
