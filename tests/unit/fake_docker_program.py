# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program behind fake_docker.FakeDocker: the docker command and its engine, on a directory.

Scripts run on this machine. The rules are those of moby 28.5: daemon/monitor.go for the output of an exec,
image/tarexport/load.go and daemon/containerd/image_exporter.go for images.
"""

from __future__ import annotations

import hashlib
import io
import json
import os
import subprocess
import sys
import threading

#: Seconds after the end of an exec until its unread output is dropped. The engine waits for 2.
LINGER = 0.1


class Docker:
    def __init__(self, directory):
        self.directory = directory
        with open(f"{directory}/state.json", encoding="utf-8") as file:
            self.state = json.load(file)

    def write_state(self):
        with open(f"{self.directory}/state.json", "w", encoding="utf-8") as file:
            json.dump(self.state, file)

    def find(self, name):
        return name if name in self.state["images"] else self.state["tags"].get(name, "")

    def require(self, name):
        return self.find(name) or sys.exit(f"Error response from daemon: No such image: {name}")

    def start(self, words, replaced, **streams):
        """Start sh as runc does: in a session of its own, with only the variables that were asked for."""
        environment = {"PATH": self.state["path"]}
        for word in (each[len("--env=") :] for each in words if each.startswith("--env=")):
            name, is_given, value = word.partition("=")
            environment[name] = value if is_given else os.environ[name]
        for target, source in replaced:
            environment["QUORATE_SWARM_SCRIPT"] = environment["QUORATE_SWARM_SCRIPT"].replace(target, source)
        return subprocess.Popen(["sh", *words[words.index("-c") :]], env=environment, start_new_session=True, **streams)

    def do_exec(self, words):
        stdin = None if "--interactive" in words else subprocess.DEVNULL
        process = self.start(words, [], stdin=stdin, stdout=subprocess.PIPE)

        def copy():
            left = self.state["output_limit"]
            for chunk in iter(lambda: os.read(process.stdout.fileno(), 32768), b""):
                try:
                    sys.stdout.buffer.write(chunk[:left])
                    sys.stdout.flush()
                except BrokenPipeError:
                    os._exit(1)
                left -= len(chunk)
                if left <= 0:  # the connection is closed, and the exec has no status yet
                    os._exit(0)

        copier = threading.Thread(target=copy, daemon=True)
        copier.start()
        process.wait()
        copier.join(LINGER)
        os._exit(process.returncode % 256)

    def do_run(self, words):
        image = words[words.index("--") + 1]
        if not self.find(image):
            print(f"Unable to find image '{image}' locally", file=sys.stderr)
            sys.exit(125)
        mounts = [
            dict(field.split("=", 1) for field in each[8:].split(",")) for each in words if each[:8] == "--mount="
        ]
        process = self.start(words, [(each["target"], each["source"]) for each in mounts], stdin=subprocess.PIPE)
        process.communicate(sys.stdin.buffer.read()[: self.state["input_limit"]])
        sys.exit(process.returncode)

    def do_rm(self, words):
        """No container outlives do_run()."""

    def do_save(self, words):
        with open(f"{self.directory}/{self.require(words[-1])}", "rb") as file:
            content = file.read()
        limit = self.state["output_limit"]
        error = b'{"errorDetail":{"message":"input/output error"}}\r\n' if len(content) > limit else b""
        sys.stdout.buffer.write(content[:limit] + error)

    def do_load(self, words):
        import tarfile

        content = sys.stdin.buffer.read()
        with tarfile.open(fileobj=io.BytesIO(content)) as archive:
            (image,) = json.load(archive.extractfile("manifest.json"))
            (entry,) = json.load(archive.extractfile("index.json"))["manifests"]
            config = archive.extractfile(image["Config"]).read()
        if self.state["store"] == "classic":
            image_id, tags = f"sha256:{hashlib.sha256(config).hexdigest()}", image.get("RepoTags") or []
        else:
            name = entry.get("annotations", {}).get("io.containerd.image.name")
            image_id, tags = entry["digest"], [name.rpartition("/")[2]] if name else []
        with open(f"{self.directory}/{image_id}", "wb") as file:
            file.write(content)
        self.state["images"] = sorted({*self.state["images"], image_id})
        self.state["tags"].update(dict.fromkeys(tags, image_id))
        self.write_state()
        print("\n".join(f"Loaded image: {tag}" for tag in tags) or f"Loaded image ID: {image_id}")
        print(self.state["load_message"], end="")

    def do_tag(self, words):
        self.state["tags"][words[-1]] = self.require(words[-2])
        self.write_state()

    def do_pull(self, words):
        image_id = self.state["registry"].get(words[-1])
        if not image_id:
            sys.exit("Error response from daemon: pull access denied")
        self.state["images"].append(image_id)
        self.state["tags"][words[-1]] = image_id
        self.write_state()

    def do_image(self, words):
        if words[0] == "ls":
            print("\n".join(self.state["images"]))
        elif words[0] == "inspect":
            print(self.require(words[-1]))
        else:
            assert words[0] == "rm", words
            image_id = self.require(words[-1])
            self.state["images"].remove(image_id)
            self.state["tags"] = {tag: each for tag, each in self.state["tags"].items() if each != image_id}
            self.write_state()


def main(directory, *words):
    with open(f"{directory}/calls", "a", encoding="utf-8") as calls:
        print(json.dumps(words), file=calls)
    verb, *rest = words[next(index for index, word in enumerate(words[2:], 2) if not word.startswith("--")) :]
    getattr(Docker(directory), f"do_{verb}")(rest)


if __name__ == "__main__":
    main(*sys.argv[1:])
