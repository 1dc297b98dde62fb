# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse swarm_data_repository, and open its two restic repositories (docs/data_format.md).

C(points) has the manifests and the raft archives, and only the controller opens it. The nodes write C(volumes), with a
password that is derived from the user's and does not reveal it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import os
import re
import secrets
import typing as t
from pathlib import Path

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import (
    ResticProgram,
    without_credentials,
)
from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import KEEP, keep_rules
from ansible_collections.quorate.swarm.plugins.module_utils.data.repository import OWN_VARIABLES, REPOSITORY_OPTIONS
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.disk import replace_file
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import unquoted

POINTS, VOLUMES = "points", "volumes"
_ATTEMPTED = "use swarm_data_repository"
_PLACES = ("directory", "repository", "repository_file")
_KEYS = frozenset({*_PLACES, "password", "password_file", "environment", "initialize", "timeout", *KEEP})
_BACKEND = re.compile(r"(local|sftp|rest|s3|swift|b2|azure|gs|rclone):")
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
        given = _as_dictionary(value)
        unknown = sorted(map(str, given.keys() - _KEYS))
        if unknown:
            raise Refused(_ATTEMPTED, f"it has no key {', '.join(unknown)}", f"Use {', '.join(sorted(_KEYS))}")
        if not isinstance(given.get("environment", {}), dict):
            raise Refused(_ATTEMPTED, "its environment is not a dictionary", "Give each variable as NAME: value")
        environment = {str(name): str(text) for name, text in given.get("environment", {}).items()}
        location, password = _location(given, environment), _password(given, environment)
        is_directory = "directory" in given
        if not password and not is_directory:
            raise Refused(_ATTEMPTED, "it has no password", "Give a dictionary with repository and password")
        try:
            initialize = boolean(given.get("initialize", is_directory))
            timeout = int(given.get("timeout", REPOSITORY_OPTIONS["transfer_timeout"]["default"]))
        except (TypeError, ValueError):
            raise Refused(_ATTEMPTED, "initialize is no boolean, or timeout is no number", "Correct it") from None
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
    return "directory" in _as_dictionary(value)


def _as_dictionary(value: t.Any) -> dict[str, t.Any]:
    if isinstance(value, str) and value.lstrip().startswith("{"):  # from -e or an INI inventory
        value = next(iter(parse_list(value)), value)
        if not isinstance(value, t.Mapping):
            remedy = """Quote its keys and values, as in -e '{"swarm_data_repository": {"directory": "/srv/data"}}'"""
            raise Refused(_ATTEMPTED, "it begins like a dictionary, but is not valid JSON", remedy)
    if isinstance(value, t.Mapping):
        given = {name: each for name, each in value.items() if each is not None and each not in ("", {})}
    elif isinstance(value, (list, bool)):
        raise Refused(_ATTEMPTED, "it is neither a path nor a dictionary", "Give one repository")
    else:
        text = unquoted(value)
        given = {"repository": text} if _BACKEND.match(text) else {"directory": text, "keep_last": 14} if text else {}
    if not given:
        remedy = "Set it to a directory on the controller, as in -e swarm_data_repository=/srv/swarm-data"
        raise Refused(_ATTEMPTED, "it is not set", remedy)
    return given


def _location(given: t.Mapping[str, t.Any], environment: dict[str, str]) -> str:
    """The place that is named in exactly one way. It is taken out of the environment."""
    ways = {name: str(given[name]) for name in _PLACES if name in given}
    with contextlib.suppress(KeyError):
        ways["RESTIC_REPOSITORY"] = environment.pop("RESTIC_REPOSITORY")
    if len(ways) != 1:
        cause = f"it names several places ({', '.join(ways)})" if ways else "it names no place"
        raise Refused(_ATTEMPTED, cause, f"Set one of {', '.join(_PLACES)}")
    ((way, text),) = ways.items()
    if way == "directory":
        if ":" in unquoted(text).partition("/")[0]:
            remedy = "Give an absolute path, or a dictionary with password and a repository such as s3:HOST/BUCKET"
            raise Refused(_ATTEMPTED, "its directory looks like an address", remedy)
        return parse_path(text)
    location = _read(Path(parse_path(text)), "Correct repository_file") if way == "repository_file" else text
    if not _BACKEND.match(location):
        remedy = "Use the key directory for a path on the controller, or local:PATH for one that all hosts share"
        raise Refused(_ATTEMPTED, "its repository is not the address of a backend, such as s3:HOST/BUCKET", remedy)
    return location


def _password(given: t.Mapping[str, t.Any], environment: dict[str, str]) -> str:
    """The password that is given in at most one way. It is taken out of the environment, which the nodes get."""
    ways = {name: str(given[name]) for name in ("password", "password_file") if name in given}
    ways.update((name, environment.pop(name)) for name in OWN_VARIABLES if name in environment)
    if len(ways) > 1 or not ways.keys() <= {"password", "password_file", "RESTIC_PASSWORD"}:
        raise Refused(_ATTEMPTED, f"it has {' and '.join(ways)}", "Set either password or password_file")
    if "password_file" in ways:
        return _read(Path(parse_path(ways["password_file"])), "password_file must be a file on the controller")
    return next(iter(ways.values()), "")


def _read(path: Path, remedy: str) -> str:
    try:
        text = path.read_text(encoding="utf-8-sig").strip()
    except (OSError, UnicodeDecodeError) as error:
        raise Refused(f"read {path}", getattr(error, "strerror", "") or "it is not UTF-8", remedy) from None
    if not text:
        raise Refused(f"read {path}", "it is empty", remedy)
    return text
