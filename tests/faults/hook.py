# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Makes a copy of the collection whose modules halt where a case wants it. What is shipped cannot halt.

A module is at a point before and after each of its steps, and before the lines of BETWEEN. It halts at the one that
$QUORATE_SWARM_HALT_AT names: it writes its process ID to the file `halted` in $QUORATE_SWARM_HALT_IN, and goes on when there
is a file `go` beside it. Only the first process does: another one that comes there meanwhile is what the fault does to it.
"""

from __future__ import annotations

import shutil
from pathlib import Path

#: Points that are no steps: for each file of module_utils the beginning of the line that follows, and the name of the point.
BETWEEN = {
    "operations/recovery/force_new_cluster": {
        "self.state.put_back(": "put the old state back",
        "self.host.start_engine(timeout=self.wait_timeout, unlock_key=self.old_key)": "start on the old state",
    },
    "operations/recovery/changed_settings": {"put_back(engine)": "put the settings back"},
    "operations/nodes/change": {
        "engine.update_node(node.id,": "change the node",
        "reasons = watch(": "wait until it is drained",
        "engine.remove_node(": "remove the node",
    },
    "operations/nodes/role_wait": {'if role == "manager" and _may_have_locked': "wait for the role"},
    "operations/nodes/join_leave": {
        "try:\n        engine.join(": "join",
        'role = host.params["state"]\n    timeout =': "wait until it has joined",
        "engine.leave(": "leave",
        "wait_for(\n        lambda: survey": "wait until it has left",
    },
    "operations/nodes/maintenance": {
        'paused = "pause" if': "pause the node",
        'self._change(availability="drain")': "drain the node",
        "labels: dict[str, t.Any] = {IN_MAINTENANCE: None}": "put the node back into service",
    },
    "operations/keys/root_ca": {"host.engine.rotate_root_ca()": "rotate the root CA"},
    "operations/objects/recreate": {
        "self._create(change)": "create an object",
        "self._update(change)": "release a service",
        "self._attempt(lambda: self._wait(started))": "wait for the tasks",
    },
    "operations/objects/replay": {
        'self._set_node(node["ID"]': "change a node",
    },
    "operations/backup_data/pause": {"changed = [target.changed_entry(": "pause"},
    "state/directory": {"os.rename(aside, self.path)": "put the old state in its place"},
}

_STEPS = "host/critical.py"
_IMPORT = "from ansible_collections.quorate.swarm.plugins.module_utils.host.critical import reached"
_HOOK = """

import os
from pathlib import Path


def reached(point: str) -> None:
    if os.environ.get("QUORATE_SWARM_HALT_AT") != point:
        return
    directory = Path(os.environ["QUORATE_SWARM_HALT_IN"])
    if (directory / "halted").exists():
        return
    partial = directory / "halted.partial"
    partial.write_text(str(os.getpid()), encoding="ascii")
    partial.rename(directory / "halted")
    while not (directory / "go").exists():
        time.sleep(0.02)


_shipped_step = Steps.step


@contextlib.contextmanager
def _step(self, name):
    reached(name)
    with _shipped_step(self, name):
        yield
    reached(f"after {name}")


Steps.step = _step
"""


def place_of(source: str, line: str) -> int:
    """Where a line begins in a source, behind its indentation. Raises AssertionError unless it is there once."""
    if source.count(f" {line}") != 1:
        raise AssertionError(f"the point before {line!r} is not there, or more than once: correct BETWEEN")
    return source.index(f" {line}") + 1


def with_hook(collections: Path, target: Path) -> Path:
    """Copy the collection from one ANSIBLE_COLLECTIONS_PATH to another, and let the modules of the copy halt."""
    place = Path("ansible_collections/quorate/swarm")
    for name in ("galaxy.yml", "meta", "playbooks", "plugins", "roles"):
        source, copy = collections / place / name, target / place / name
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copytree(source, copy) if source.is_dir() else shutil.copy2(source, copy)
    utils = target / place / "plugins/module_utils"
    for file, points in BETWEEN.items():
        path = utils / f"{file}.py"
        text = path.read_text()
        for line, point in points.items():
            begin = place_of(text, line)
            indentation = " " * (begin - text.rindex("\n", 0, begin) - 1)
            text = f'{text[:begin]}{_IMPORT}; reached("{point}")\n{indentation}{text[begin:]}'
        path.write_text(text)
    with (utils / _STEPS).open("a") as steps:
        steps.write(_HOOK)
    return target
