# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse swarm_data_repository, and open its two restic repositories (docs/data_format.md).

`points` has the manifests and the raft archives, and only the controller opens it. The nodes write `volumes`, with a
password that is derived from the user's and does not reveal it.
"""

from __future__ import annotations

import dataclasses
import functools
import hashlib
import os
import re
import secrets
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import ResticProgram
from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import KEEP, keep_rules
from ansible_collections.quorate.swarm.plugins.module_utils.data.repository import OWN_VARIABLES, REPOSITORY_OPTIONS
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.disk import replace_file
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.destinations import (
    LOCATIONS,
    location_keys,
    parse_destination,
    parse_repository,
    password_keys,
    without_credentials,
)
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path

POINTS, VOLUMES = "points", "volumes"
_ATTEMPTED = "use swarm_data_repository"
_KEYS = frozenset({*LOCATIONS, "password", "password_file", "environment", "initialize", "timeout", *KEEP})
#: The backends that separate bucket and path by a colon.
_BUCKET_ONLY = re.compile(r"(b2|azure|gs|swift):[^:]*")


@dataclasses.dataclass(frozen=True, repr=False)
class Repository:
    """The value of swarm_data_repository. It has secrets, and never enters a result."""

    location: str  #: a path on the controller, or the address of a backend
    is_directory: bool
    given_password: str  #: empty for a directory whose password is generated
    environment: dict[str, str]
    initialize: bool
    timeout: int
    keep: dict[str, int]

    @classmethod
    def parse(cls, value: t.Any) -> Repository:
        """Read a path or a dictionary, and the files that it names. Raises Refused."""
        given = _parsed(value)
        unknown = sorted(given.keys() - _KEYS)
        if unknown:
            raise Refused(_ATTEMPTED, f"it has no key {', '.join(unknown)}", f"Use {', '.join(sorted(_KEYS))}")
        location, password = _location(given), _password(given)
        # The nodes get the environment, with another address and password.
        environment = {name: text for name, text in given.get("environment", {}).items() if name not in OWN_VARIABLES}
        is_directory = "directory" in given
        if not password and not is_directory:
            raise Refused(_ATTEMPTED, "it has no password", "Give a dictionary with repository and password")
        initialize = given.get("initialize", is_directory)
        timeout = given.get("timeout", REPOSITORY_OPTIONS["transfer_timeout"]["default"])
        keep = keep_rules(given, attempted=_ATTEMPTED)
        return cls(location, is_directory, password, environment, initialize, timeout, keep)

    def __str__(self) -> str:
        return without_credentials(self.location)

    def address(self, part: str) -> str:
        """Where restic finds POINTS or VOLUMES."""
        if _BUCKET_ONLY.fullmatch(self.location):
            return f"{self.location}:{'' if self.location.startswith('b2') else '/'}{part}"
        return self.location + part if self.location.endswith((":", "/")) else f"{self.location}/{part}"

    def create_directory(self) -> None:
        """Create the directory, and a password in it unless one is given."""
        directory = Path(self.location)
        try:
            directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            if self.given_password or (directory / "password").exists() or (directory / POINTS).exists():
                return
            replace_file(directory / "password", f"{secrets.token_urlsafe(32)}\n".encode())
        except OSError as error:
            remedy = "Choose a directory that the user who runs Ansible can write"
            raise Refused(f"create {directory} on the controller", str(error.strerror), remedy) from error

    @functools.cached_property
    def password(self) -> str:
        if self.given_password:
            return self.given_password
        if not Path(self.location, POINTS).exists() and not Path(self.location, "password").exists():
            remedy = "Correct swarm_data_repository, or run quorate.swarm.backup_data first"
            raise Refused(_ATTEMPTED, f"{self.location} on the controller has no recovery points", remedy)
        return _read(Path(self.location, "password"), "Give the password as the key password of swarm_data_repository")

    @functools.cached_property
    def node_password(self) -> str:
        """The password of VOLUMES. The cost of scrypt is restic's own minimum."""
        secret = self.password.encode()
        return hashlib.scrypt(secret, salt=b"quorate.swarm volumes", n=32768, r=8, p=1, maxmem=64 << 20, dklen=32).hex()

    def restic(self, part: str) -> ResticProgram:
        """restic on the controller."""
        inherited = {name: value for name, value in os.environ.items() if name not in OWN_VARIABLES}
        own = {
            "RESTIC_REPOSITORY": self.address(part),
            "RESTIC_PASSWORD": self.password if part == POINTS else self.node_password,
        }
        return ResticProgram({**inherited, "TZ": "UTC", **self.environment, **own}, timeout=self.timeout)

    def node_options(self, address: str) -> dict[str, t.Any]:
        """The options with which a module reaches VOLUMES at this address."""
        variables = {**self.environment, "RESTIC_REPOSITORY": address}
        return {
            "password": self.node_password,
            "environment": [f"{name}={value}" for name, value in variables.items()],
            "transfer_timeout": self.timeout,
        }


def names_directory(value: t.Any) -> bool:
    """Whether swarm_data_repository is a directory on the controller. It reads no file. Raises Refused."""
    return "directory" in _parsed(value)


def _parsed(value: t.Any) -> dict[str, t.Any]:
    given = parse_destination(value, _ATTEMPTED)
    if not given:
        remedy = "Set it to a directory on the controller, as in -e swarm_data_repository=/srv/swarm-data"
        raise Refused(_ATTEMPTED, "it is not set", remedy)
    return given


def _location(given: t.Mapping[str, t.Any]) -> str:
    """The absolute path of a directory, or the address of a backend."""
    if "directory" in given:
        return parse_path(given["directory"])
    if "repository_file" in given:
        text = _read(Path(parse_path(given["repository_file"])), "Correct repository_file")
    elif location_keys(given) == ["RESTIC_REPOSITORY"]:
        text = given["environment"]["RESTIC_REPOSITORY"]
    elif "repository" in given:
        text = given["repository"]
    else:
        raise Refused(_ATTEMPTED, "it names no place", f"Set one of {', '.join(LOCATIONS)}")
    location = parse_repository(text, _ATTEMPTED)
    if location.startswith("/"):
        remedy = "Use the key directory for a path on the controller, or local:PATH for one that all hosts share"
        raise Refused(_ATTEMPTED, "its repository is not the address of a backend, such as s3:HOST/BUCKET", remedy)
    return location


def _password(given: t.Mapping[str, t.Any]) -> str:
    """The password; empty if none is given."""
    ways = password_keys(given)
    if not ways:
        return ""
    if ways == ["password"]:
        return str(given["password"])
    if ways == ["password_file"]:
        return _read(Path(parse_path(given["password_file"])), "password_file must be a file on the controller")
    if ways == ["RESTIC_PASSWORD"]:
        return str(given["environment"]["RESTIC_PASSWORD"])
    raise Refused(_ATTEMPTED, f"it has {ways[0]}", "Set either password or password_file")


def _read(path: Path, remedy: str) -> str:
    try:
        text = path.read_text(encoding="utf-8-sig").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise Refused(f"read {path}", getattr(error, "strerror", "") or "it is not UTF-8", remedy) from None
    if not text:
        raise Refused(f"read {path}", "it is empty", remedy)
    return text
