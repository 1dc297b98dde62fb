# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Undo a temporary change of the swarm's settings that an interrupted run of release 0.1.0 noted in the file swarm.settings.

The file is beside the state directory. It is JSON with `cluster_id`, a `section` of the swarm's spec, and the `usual` content
of that section. New notes are labels of the swarm, see changed_settings.py.
"""

from __future__ import annotations

import dataclasses
import typing as t
from pathlib import Path

from ... import say
from ...engine.client import Engine
from ...errors import SwarmError
from ...parsing.json_documents import read_json


@dataclasses.dataclass(frozen=True)
class _SavedSettings:
    cluster_id: str
    section: str
    usual: dict[str, t.Any]


def put_back(engine: Engine, state_directory: Path) -> bool:
    """Restore the noted settings if they belong to this swarm, and remove the file. Returns whether there was one."""
    note = _read(_path(state_directory))
    if note is None:
        return False
    swarm = engine.swarm()
    if swarm["ID"] == note.cluster_id and swarm["Spec"].get(note.section) != note.usual:
        usual = {note.section: note.usual}
        engine.update_swarm(lambda spec: {**spec, **usual}, attempted="restore the original swarm settings")
    discard(state_directory)
    return True


def exists(state_directory: Path) -> bool:
    """Whether the settings file exists."""
    return _path(state_directory).exists()


def discard(state_directory: Path) -> None:
    """Remove the file swarm.settings, if there is one."""
    path = _path(state_directory)
    try:
        path.unlink(missing_ok=True)
    except OSError as error:
        raise SwarmError(f"remove {path}", say.quoted(error.strerror or error), "Remove it by hand") from error


def _path(state_directory: Path) -> Path:
    return state_directory.with_name(f"{state_directory.name}.settings")


def _read(path: Path) -> _SavedSettings | None:
    attempted = f"read the swarm settings saved in {path}"
    remedy = (
        "Check the heartbeat period and the raft settings in docker info, correct them with docker swarm update, "
        "and remove the file"
    )
    try:
        note = _SavedSettings(**read_json(path, _SavedSettings))
    except FileNotFoundError:
        return None
    except OSError as error:
        raise SwarmError(attempted, say.quoted(error.strerror or error), remedy) from error
    except (ValueError, TypeError) as error:
        raise SwarmError(attempted, "the file is damaged", remedy) from error
    if note.section not in ("Raft", "Dispatcher"):
        raise SwarmError(attempted, "the file is damaged", remedy)
    return note
