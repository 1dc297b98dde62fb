# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write other addresses into a state directory on which no engine runs."""

from __future__ import annotations

import dataclasses
import json
import typing as t
from pathlib import Path

from ..file_names import DOCKER_STATE, KNOWN_MANAGERS
from ..host.disk import replace_file
from ..raft.editor.address import change_address
from ..raft.seal import RaftKeys
from .facts import StateFacts
from .network_settings import Relocation


def raft_address(facts: StateFacts) -> str:
    """Return a manager's `IP:port` by its raft store, if that was decoded. state.json may be missing or out of date."""
    members = facts.contents.members if facts.contents else ()
    return next((member.address for member in members if member.node_id == facts.node_id), facts.address or "")


def relocate(copy: Path, facts: StateFacts, keys: RaftKeys, relocation: Relocation) -> StateFacts:
    """Give the manager of a copy its new addresses, and return the facts with them. After an error the copy is unusable."""
    if relocation.moves:
        change_address(copy, keys, relocation.address)
    # Without LocalAddr an engine looks for a route to RemoteAddr, the manager that it once joined, and there may be none.
    docker_state = {**facts.docker_state, **relocation.network.as_request(), "LocalAddr": relocation.local_address}
    managers = tuple({**dict(facts.known_managers), facts.node_id or "": relocation.address}.items())
    _write(copy, docker_state, managers)
    return dataclasses.replace(facts, docker_state=docker_state, known_managers=managers)


def point_at(directory: Path, facts: StateFacts, managers: t.Sequence[tuple[str, str]]) -> None:
    """Make a worker connect to these managers, each a node ID and `IP:port`, at the next start of its engine."""
    _write(directory, {**facts.docker_state, "RemoteAddr": managers[0][1]}, managers)


def _write(directory: Path, docker_state: t.Mapping[str, t.Any], managers: t.Iterable[tuple[str, str]]) -> None:
    """Write docker-state.json and then state.json, so that the next run detects and repeats an interrupted change."""
    peers = [{"node_id": node_id, "addr": address} for node_id, address in managers]
    for name, content in ((DOCKER_STATE, docker_state), (KNOWN_MANAGERS, peers)):
        replace_file(directory / name, json.dumps(content, separators=(",", ":")).encode())
