# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volume API of an engine, on a real directory."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.locations import Volumes


class VolumeEngine:
    def __init__(self, root):
        self.root, self.volumes, self.is_up = root, {}, True

    def answers(self):
        return self.is_up

    def call(self, method, path, *, body=None, **dummy):
        assert self.is_up
        if (method, path) == ("GET", "/volumes"):
            return {"Volumes": list(self.volumes.values())}
        assert (method, path) == ("POST", "/volumes/create")
        name = body["Name"]
        if name not in self.volumes:
            directory = self.root / "volumes" / name / "_data"
            directory.mkdir(parents=True, exist_ok=True)
            self.volumes[name] = {**body, "Options": body["DriverOpts"], "Mountpoint": str(directory)}
        return self.volumes[name]

    def client(self):
        """What a new run of a module has."""
        return Volumes(self, self.root)
