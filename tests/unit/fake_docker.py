# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands in for the docker command, with an image store of either kind. See fake_docker_program.py."""

from __future__ import annotations

import hashlib
import io
import json
import os
import shlex
import shutil
import sys
import tarfile
from pathlib import Path


def _digest(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def _blob(content):
    return f"blobs/{_digest(content).replace(':', '/')}"


class Image:
    """An image as docker save writes it since version 25: an OCI image layout with a manifest.json.

    Attributes:
        ids: Its ID in the C(classic) and in the C(containerd) store.
    """

    def __init__(self, layer=b"layer" * 1000, *, tag="", with_layer=True):
        config = json.dumps({"rootfs": {"type": "layers", "diff_ids": [_digest(layer)]}}).encode()
        manifest = json.dumps({"config": {"digest": _digest(config)}, "layers": [{"digest": _digest(layer)}]}).encode()
        self.ids = {"classic": _digest(config), "containerd": _digest(manifest)}
        names = {"annotations": {"io.containerd.image.name": f"docker.io/library/{tag}"}} if tag else {}
        members = {_blob(each): each for each in (config, manifest, layer) if with_layer or each is not layer}
        documents = {
            "index.json": {"schemaVersion": 2, "manifests": [{"digest": _digest(manifest), **names}]},
            "manifest.json": [{"Config": _blob(config), "RepoTags": [tag] if tag else None, "Layers": [_blob(layer)]}],
            "oci-layout": {"imageLayoutVersion": "1.0.0"},
        }
        members.update((name, json.dumps(document).encode()) for name, document in documents.items())
        stream = io.BytesIO()
        with tarfile.open(fileobj=stream, mode="w") as archive:
            for name, content in members.items():
                member = tarfile.TarInfo(name)
                member.size = len(content)
                archive.addfile(member, io.BytesIO(content))
            end = archive.offset + 1024  # Go does not fill the last record
        self.archive = stream.getvalue()[:end]


class FakeDocker:
    """Puts a docker command first on the PATH. In a script of docker run, the mount targets are replaced by their sources.

    set() changes its state:
        store: C(classic) or C(containerd).
        registry: The IDs of the images that can be pulled, by name.
        output_limit, input_limit: Bytes after which a stream breaks off, with exit status 0.
        load_message: What a load prints last.
    """

    def __init__(self, directory, monkeypatch):
        self.directory = Path(directory)
        self.programs = self.directory / "bin"
        self.programs.mkdir(parents=True)
        (self.directory / "state.json").write_text("{}")
        (self.directory / "calls").touch()
        self.set(store="classic", images=[], tags={}, registry={}, load_message="", path=os.environ["PATH"])
        self.set(output_limit=1 << 40, input_limit=1 << 40)
        program = [sys.executable, "-IS", str(Path(__file__).with_name("fake_docker_program.py")), str(self.directory)]
        self.install("docker", f'exec {shlex.join(program)} "$@"')
        monkeypatch.setenv("PATH", f"{self.programs}:{os.environ['PATH']}")

    @property
    def state(self):
        return json.loads((self.directory / "state.json").read_text())

    @property
    def calls(self):
        return [json.loads(line) for line in (self.directory / "calls").read_text().splitlines()]

    def set(self, **state):
        (self.directory / "state.json").write_text(json.dumps({**self.state, **state}))

    def install(self, name, script):
        """Put a shell script on the PATH of the host."""
        (self.programs / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.programs / name).chmod(0o755)

    def add(self, image, *tags):
        """Put an image into the store, and return its ID."""
        state = self.state
        image_id = image.ids[state["store"]]
        (self.directory / image_id).write_bytes(image.archive)
        self.set(images=[*state["images"], image_id], tags={**state["tags"], **dict.fromkeys(tags, image_id)})
        return image_id

    def limit_tools(self, shell, *tools):
        """Let containers have only this shell as sh, and these programs."""
        directory = self.directory / "tools"
        directory.mkdir()
        for name, program in (("sh", shell), *zip(tools, tools)):
            (directory / name).symlink_to(shutil.which(program))
        self.set(path=str(directory))
