# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the directory in which an engine keeps its swarm state."""

from __future__ import annotations

import json
import os
import re
import typing as t
from pathlib import Path

from .. import say
from ..errors import Refused
from ..file_names import DOCKER_STATE
from ..parsing.json_documents import parse_json, require_size
from .id_ranges import remapped_root
from .unsupported import unsupported_engine

#: Where the engine looks for its configuration unless it was started with another one (Docker docs, dockerd).
DAEMON_JSON = Path("/etc/docker/daemon.json")
#: The engine's data root unless it is configured (Docker docs, dockerd).
DEFAULT_DATA_ROOT = "/var/lib/docker"
#: The data root of Docker's snap package, which is often installed alongside another engine.
_SNAP_DATA_ROOT = "/var/snap/docker/common/var-lib-docker"
_OPTION = say.option("state_directory")


def state_directory(
    params: t.Mapping[str, t.Any], engine_root_dir: str | None, definition: t.Callable[[], str]
) -> Path:
    """Return the swarm state directory of this host's engine, which need not exist.

    Args:
        params: The module's parameters; `state_directory` wins when it is given.
        engine_root_dir: `DockerRootDir` of GET /info, or None or empty when the engine does not answer.
        definition: Returns the service definition. It is called only if the engine does not answer.
    """
    if params.get("state_directory"):
        return Path(params["state_directory"])
    if engine_root_dir:
        return Path(engine_root_dir, "swarm")
    unsupported = unsupported_engine(params.get("docker_host") or "")
    if unsupported:
        cause = f"the engine does not answer, and {unsupported}, which is not supported"
        raise Refused("find the data root of the engine", cause, "Start the engine, or set " + _OPTION)
    return Path(_configured(definition()), "swarm")


def unused_states(in_use: Path) -> list[str]:
    """Return the state directories with a swarm in the usual data roots, other than the one that the engine uses."""
    found = {os.path.realpath(in_use): ""}
    for root in (DEFAULT_DATA_ROOT, _SNAP_DATA_ROOT, _configured("")):
        directory = os.path.join(root, "swarm")
        if os.path.exists(os.path.join(directory, DOCKER_STATE)):
            found.setdefault(os.path.realpath(directory), directory)
    return [directory for directory in found.values() if directory]


def read_daemon_json(path: Path) -> t.Any:
    """Parse a configuration file, which dockerd also takes with a byte order mark. None if it is empty.

    Raises:
        OSError, BadJson, OversizedJson: It cannot be read.
    """
    require_size(path.stat().st_size, str(path))
    content = path.read_bytes()
    text = content.decode(json.detect_encoding(content), "replace")
    return parse_json(text, object, str(path)) if text.strip() else None


def _configured(definition: str) -> str:
    """Return the data root that a service definition or its configuration file sets.

    dockerd refuses to start if the two conflict.
    """
    root = _option(definition, "--data-root|--graph|-g")
    remap = _option(definition, "--userns-remap")
    try:
        settings = dict(read_daemon_json(Path(_option(definition, "--config-file") or DAEMON_JSON)))
    except (OSError, ValueError, TypeError):
        settings = {}
    root = root or str(settings.get("data-root") or DEFAULT_DATA_ROOT)
    remap = remap or settings.get("userns-remap")
    return remapped_root(root, str(remap)) if remap else root


def _option(definition: str, names: str) -> str | None:
    """Return the value of an option in the command line of the engine, or in the text of its variables: the last one counts."""
    found = re.findall(rf"""(?<![\w-])(?:{names})[ =]['"]?([^\s'"]+)""", definition)
    if found and "$" in found[-1]:
        cause = f"the engine's service sets it with a variable ({found[-1]}), and the engine does not answer"
        raise Refused("find the data root of the engine", cause, "Give " + _OPTION)
    return found[-1] if found else None


def require_of_engine(directory: Path, engine_root_dir: str | None) -> None:
    """Refuse a state directory that, after resolving symbolic links, is not the engine's.

    The engine would ignore a state that is restored there, and force a new cluster from its own state. The check is
    skipped if the engine does not answer (`engine_root_dir` is None).
    """
    if engine_root_dir and os.path.realpath(directory) != os.path.realpath(Path(engine_root_dir) / "swarm"):
        raise Refused(
            f"use {directory} as the state directory of this engine",
            f"the engine keeps its state in {engine_root_dir}/swarm",
            say.text("Omit {}, or set it to that path", _OPTION),
        )
