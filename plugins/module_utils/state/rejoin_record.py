# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Store a host's node ID, addresses and attached containers from its leave until the end of its rejoin.

Leaving empties the state directory, so the record is a file beside it. A run that follows an interrupted one continues from it.
"""

from __future__ import annotations

import dataclasses
import json
import typing as t
from pathlib import Path

from .. import say
from ..errors import Refused
from ..host.disk import replace_file
from ..host.files import translate_os_errors
from ..parsing.json_documents import read_json, require_shape
from .network_settings import NetworkSettings

FILE_NAME = "quorate-swarm-rejoin.json"
_VERSION = 1


@dataclasses.dataclass(frozen=True)
class AttachedContainer:
    """A standalone container that needs the swarm's networks."""

    id: str
    name: str
    endpoints: dict[str, t.Any]  #: for each network name, the EndpointConfig that connects the container as before


@dataclasses.dataclass(frozen=True)
class RejoinRecord:
    """The node that a host was before it left."""

    cluster_id: str
    node_id: str
    network: NetworkSettings
    containers: tuple[AttachedContainer, ...] = ()


def read(state_directory: Path) -> RejoinRecord | None:
    """Return the record of an unfinished rejoin, if there is one. Raises Refused when it cannot be read."""
    path = state_directory.parent / FILE_NAME
    try:
        stored = read_json(path, {"version": int})
        if stored["version"] != _VERSION:
            raise Refused(f"read {path}", f"its format version is {stored['version']}", "Upgrade quorate.swarm")
        require_shape(stored, RejoinRecord, str(path))
        containers = tuple(AttachedContainer(**container) for container in stored["containers"])
        return RejoinRecord(stored["cluster_id"], stored["node_id"], NetworkSettings(**stored["network"]), containers)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise Refused(f"read {path}", say.quoted(error.strerror or error), "Run the task with become") from error
    except (ValueError, KeyError, TypeError) as error:
        remedy = "Remove the file, and set the addresses of this host in the inventory"
        raise Refused(f"read {path}", "the file is damaged", remedy) from error


def write(state_directory: Path, record: RejoinRecord) -> None:
    """Store the record of a rejoin so that it survives a power cut."""
    content = json.dumps({"version": _VERSION, **dataclasses.asdict(record)}, indent=2)
    with translate_os_errors("save the network settings of this node"):
        replace_file(state_directory.parent / FILE_NAME, content.encode())


def discard(state_directory: Path) -> None:
    with translate_os_errors("remove the record of the rejoin"):
        (state_directory.parent / FILE_NAME).unlink(missing_ok=True)
