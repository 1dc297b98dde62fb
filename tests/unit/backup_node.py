# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node for the modules that back up and verify data: real directories and restic, and stand-ins for the engine."""

from __future__ import annotations

import hashlib
import json
import os
import shutil
import subprocess
from base64 import b64encode

from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.poly1305 import Poly1305

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes import workspace
from ansible_collections.quorate.swarm.plugins.module_utils.engine.client import Engine
from ansible_collections.quorate.swarm.plugins.module_utils.errors import EngineError
from ansible_collections.quorate.swarm.plugins.module_utils.host.daemon import Daemon
from ansible_collections.quorate.swarm.tests.unit.fake_docker import FakeDocker
from ansible_collections.quorate.swarm.tests.unit.programs import require


def weaken_key(keys, master, password):
    """Spare each start of restic half a second of scrypt (restic's design document, Keys, Encryption and MAC)."""
    salt, nonce = os.urandom(64), os.urandom(16)
    key = hashlib.scrypt(password.encode(), salt=salt, n=2, r=1, p=1, dklen=64)
    sealed = Cipher(algorithms.AES(key[:32]), modes.CTR(nonce)).encryptor().update(master)
    mask = Cipher(algorithms.AES(key[32:48]), modes.CTR(nonce)).encryptor().update(bytes(16))
    data = nonce + sealed + Poly1305.generate_tag(key[48:] + mask, sealed)
    (file,) = keys.iterdir()
    fields = {"N": 2, "r": 1, "p": 1, "salt": b64encode(salt).decode(), "data": b64encode(data).decode()}
    content = json.dumps({**json.loads(file.read_bytes()), **fields}).encode()
    file.unlink()
    (keys / hashlib.sha256(content).hexdigest()).write_bytes(content)


class Repository:
    """A restic repository in a directory, read and written without the collection."""

    def __init__(self, directory):
        require("restic")
        self.program = shutil.which("restic")
        self._variables = {"RESTIC_REPOSITORY": str(directory / "repository"), "RESTIC_PASSWORD": "kept-from-all"}
        self.options = {
            "repository": self._variables["RESTIC_REPOSITORY"],
            "password": self._variables["RESTIC_PASSWORD"],
            "environment": [f"RESTIC_CACHE_DIR={directory}/cache"],
        }
        self.restic("init")
        weaken_key(directory / "repository/keys", self.restic("cat", "masterkey", "--quiet"), self.options["password"])

    def restic(self, *words, **options):
        argv = [self.program, "--no-cache", *words]
        return subprocess.run(
            argv, env={**os.environ, **self._variables}, capture_output=True, check=True, **options
        ).stdout


class Node:
    """Answers in the place of the Engine API.

    Attributes:
        events: The pauses and what the dead man's switch was told, in order.
        on_pause: Called with the state of a container that has just been paused.
    """

    def __init__(self, directory, monkeypatch):
        self.root = directory / "docker"
        (self.root / "volumes").mkdir(parents=True)
        self.docker = FakeDocker(directory / "command", monkeypatch)
        self.volumes, self.containers, self.events, self.on_pause = {}, {}, [], lambda state: None
        self.on_unpause = lambda: None
        self.options = {"docker_host": f"unix://{directory}/none.sock"}
        monkeypatch.setattr(Engine, "call", lambda engine, *request, **more: self._call(*request, **more))
        monkeypatch.setattr(Daemon, "arm", lambda daemon, seconds, undo: self.events.append(f"arm: {'; '.join(undo)}"))
        monkeypatch.setattr(Daemon, "release", lambda daemon: self.events.append("release"))
        monkeypatch.setattr(workspace, "LOCK", directory / "lock")

    def volume(self, name, labels=None, options=None, **files):
        content = self.root / "volumes" / name / "_data"
        content.mkdir(parents=True, exist_ok=True)
        for file, text in files.items():
            (content / file).write_text(text)
        self.volumes[name] = {
            "Name": name,
            "Driver": "local",
            "Mountpoint": str(content),
            "Labels": labels,
            "Options": options,
        }
        return content

    def container(self, name, volume, *, writes=True):
        """Start a healthy container of the task with the same name, and return its state."""
        state = {"Status": "running", "Running": True, "StartedAt": "1", "Health": {"Status": "healthy"}}
        mounts = [{"Type": "volume", "Name": volume, "RW": writes}]
        labels = {"com.docker.swarm.task.id": name}
        self.containers[name] = {"Id": name, "Names": [f"/{name}"], "Labels": labels, "Mounts": mounts, "State": state}
        return state

    def _call(self, method, path, *, attempted, body=None, **dummy):
        kind, name, verb = [*path.split("/")[1:], "", ""][:3]
        if kind in ("version", "info"):
            return {"Version": "28.5.2", "DockerRootDir": str(self.root)}
        if kind == "volumes":
            return self._call_volumes(method, name, body)
        assert kind == "containers", path
        if name == "json":
            return [{**each, "State": each["State"]["Status"]} for each in self.containers.values()]
        if name not in self.containers:
            raise EngineError(attempted, "No such container", status=404)
        state = self.containers[name]["State"]
        if method == "POST":
            self.events.append(f"{verb} {name}")
            state.update(Status="paused" if verb == "pause" else "running", Paused=verb == "pause")
            if verb == "pause":
                self.on_pause(state)
            else:
                self.on_unpause()
        return {"State": state}

    def _call_volumes(self, method, name, body):
        if method == "POST":
            self.volume(body["Name"], body["Labels"])
            return self.volumes[body["Name"]]
        if method == "DELETE":
            shutil.rmtree(self.root / "volumes" / self.volumes.pop(name)["Name"])
        return {"Volumes": list(self.volumes.values())}
