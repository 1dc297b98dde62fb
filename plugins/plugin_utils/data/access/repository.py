# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse swarm_data_repository or an entry of swarm_data_copies, and open its two restic repositories (docs/reference/recovery_point_format.md).

`points` has the manifests and the raft archives, and only the controller opens it. The nodes write `volumes`, with a
password that is derived from the user's and does not reveal it.
"""

from __future__ import annotations

import dataclasses
import functools
import hashlib
import math
import os
import re
import secrets
import shlex
import typing as t
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import (
    OPEN_TIMEOUT,
    REBUILD_INDEX,
    ResticProgram,
    bandwidth_options,
)
from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import KEEP, keep_rules
from ansible_collections.quorate.swarm.plugins.module_utils.data.repository import (
    OWN_VARIABLES,
    REPOSITORY_OPTIONS,
)
from ansible_collections.quorate.swarm.plugins.module_utils.data.repository_labels import label_of
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.host.disk import replace_file
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.destinations import (
    LOCATIONS,
    NODE_KEYS,
    location_keys,
    parse_destination,
    parse_repository,
    password_keys,
    public_address,
)
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.text import saved_text
from ansible_collections.quorate.swarm.plugins.module_utils.yaml_text import as_options
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.access.quick_key import add_quick_key, key_hint

POINTS = "points"
VOLUMES = "volumes"
#: What messages call the repository that the nodes write.
MAIN = "swarm_data_repository"
_LIMITS = ("limit_upload", "limit_download")
#: Seconds without progress after which a transfer ends. restic itself retries for a quarter of an hour.
_STALL_TIMEOUT = 1200
_KEYS = frozenset(
    {
        *LOCATIONS,
        "name",
        "password",
        "password_file",
        "environment",
        "initialize",
        "timeout",
        "stall_timeout",
        *NODE_KEYS,
        *_LIMITS,
        *KEEP,
    }
)
#: Prints Repository.node_password, given the user's password on standard input.
_DERIVE = (
    "import hashlib, sys; print(hashlib.scrypt(sys.stdin.buffer.read().strip(), salt=sys.argv[1].encode(), "
    "n=32768, r=8, p=1, maxmem=2**26, dklen=32).hex())"
)
#: What create_directory() generates: 32 bytes in Base64, whose last character has only four bits.
_GENERATED_PASSWORD = re.compile(r"[A-Za-z0-9_-]{42}[AEIMQUYcgkosw048]")
#: The backends that separate bucket and path by a colon.
_BUCKET_ONLY = re.compile(r"(b2|azure|gs|swift):[^:]*")


@dataclasses.dataclass(frozen=True, repr=False)
class NodeAccess:
    """How the nodes reach a backend by themselves."""

    location: str
    environment: dict[str, str]


@dataclasses.dataclass(frozen=True, repr=False)
class Repository:
    """The value of swarm_data_repository, or a copy of it. It has secrets, and never enters a result."""

    location: str  #: a path on the controller, or the address of a backend
    is_directory: bool
    given_password: str  #: empty for a directory whose password is generated
    environment: dict[str, str]
    initialize: bool
    timeout: int
    keep: dict[str, int]
    nodes: NodeAccess | None = None  #: None if the nodes reach it only through the controller
    variable: str = MAIN  #: where it is configured, for messages
    name: str = ""
    password_file: str = ""  #: where the given password was read, if in a file
    limit_upload: int = 0  #: KiB/s
    limit_download: int = 0  #: KiB/s
    stall_timeout: int = 0  #: 0 if `timeout` limits a whole transfer

    @classmethod
    def parse(cls, value: t.Any, variable: str = MAIN) -> Repository:
        """Read a path or a dictionary, and the files that it names. Raises Refused."""
        attempted = f"use {variable}"
        given = _parsed(value, attempted)
        unknown = sorted(given.keys() - _KEYS)
        if unknown:
            raise Refused(attempted, f"it has no key {', '.join(unknown)}", f"Use {', '.join(sorted(_KEYS))}")
        location = _location(given, attempted)
        password = _password(given, attempted)
        is_directory = "directory" in given
        if not password and not is_directory:
            raise Refused(attempted, "it has no password", "Give a dictionary with repository and password")
        return cls(
            location=location,
            is_directory=is_directory,
            given_password=password,
            environment=_credentials(given.get("environment", {})),
            initialize=given.get("initialize", is_directory),
            timeout=given.get("timeout", REPOSITORY_OPTIONS["transfer_timeout"]["default"]),
            keep=keep_rules(given, attempted=attempted),
            nodes=_node_access(given, location, attempted, is_main=variable == MAIN),
            variable=variable,
            name=str(given.get("name", "")).strip(),
            password_file=parse_path(given.get("password_file")),
            limit_upload=_limit(given, "limit_upload", attempted),
            limit_download=_limit(given, "limit_download", attempted),
            stall_timeout=given.get("stall_timeout", 0 if "timeout" in given else _STALL_TIMEOUT),
        )

    def __str__(self) -> str:
        return public_address(self.location)

    @property
    def is_copy(self) -> bool:
        return self.variable != MAIN

    @property
    def backend(self) -> str:
        """The name of the restic backend, such as s3."""
        return "local" if self.is_directory else self.location.partition(":")[0]

    @property
    def label(self) -> str:
        """The name of the repository in reports."""
        return self.name or str(self)

    @property
    def local_path(self) -> str:
        """Its directory on the controller; empty for a remote backend."""
        return self.location.removeprefix("local:") if self.backend == "local" else ""

    @property
    def swarm_label(self) -> str:
        """The label by which a swarm remembers this place. It stays the same when credentials change."""
        place = os.path.normpath(self.local_path) if self.local_path else re.sub(r"://.*@", "://", str(self))
        return label_of(place.rstrip("/"))

    @property
    def generated_password_file(self) -> str:
        """The path of the generated password file; empty if the user provides the password."""
        return "" if self.given_password else os.path.join(self.location, "password")

    def address(self, part: str) -> str:
        """Where restic on the controller finds POINTS or VOLUMES."""
        return _address(self.location, part)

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

    def add_quick_keys(self) -> None:
        """Let restic open both parts without stretching the password, if that was generated. A chosen one may be guessed."""
        if not self.generated_password_file or not _GENERATED_PASSWORD.fullmatch(self.password):
            return
        for part in (POINTS, VOLUMES):
            add_quick_key(Path(self.address(part)), self._password_of(part), functools.partial(self._restic_in, part))

    @functools.cached_property
    def password(self) -> str:
        if self.given_password:
            return self.given_password
        if not Path(self.location, POINTS).exists() and not Path(self.location, "password").exists():
            remedy = f"Correct {self.variable}, or make the first backup: ansible-playbook quorate.swarm.backup_data"
            raise Refused(f"use {self.variable}", f"{self.location} on the controller has no recovery points", remedy)
        return _read(Path(self.location, "password"), f"Give the password as the key password of {self.variable}")

    @functools.cached_property
    def node_password(self) -> str:
        """The password of VOLUMES. The cost of scrypt is restic's own minimum. Raises Refused."""
        secret = self.password.encode()
        try:
            key = hashlib.scrypt(secret, salt=b"quorate.swarm volumes", n=32768, r=8, p=1, maxmem=64 << 20, dklen=32)
        except ValueError as error:
            cause = f"the controller's OpenSSL refuses scrypt, as it does in FIPS mode ({error})"
            remedy = "Use a controller without FIPS mode for application data. quorate.swarm.backup needs no scrypt"
            raise Refused(f"use {self.variable}", cause, remedy) from None
        return key.hex()

    @property
    def controller_environment(self) -> dict[str, str]:
        """The environment of a program on the controller, with the credentials of the backend."""
        return {**_credentials(os.environ), "TZ": "UTC", **self.environment}

    def restic(self, part: str) -> ResticProgram:
        """restic on the controller."""
        return self._program(self._restic_environment(part), self._limits, self.index_repair(part))

    def index_repair(self, part: str) -> str:
        """Instructions that end with the command which rebuilds the index of POINTS or VOLUMES. They have no secret."""
        file = self.password_file or self.generated_password_file
        steps = [] if file else ["Export the repository's password as PASSWORD."]
        if not self.local_path:
            steps.append("Give restic the credentials of the backend.")
        password = f"cat {shlex.quote(file)}" if file else "printenv PASSWORD"
        if part == VOLUMES:
            password += f" | python3 -c '{_DERIVE}' 'quorate.swarm volumes'"
        command = shlex.join(["restic", "-r", public_address(self.address(part)), *REBUILD_INDEX])
        # The shell comment keeps the rest of a message out of the pasted command.
        return " ".join([*steps, f"Run on the controller: RESTIC_PASSWORD=$({password}) {command} # deletes no packs"])

    def removal_command(self, cluster_id: str, point_ids: t.Iterable[str]) -> str:
        """Return the command that prints the plan for removing recovery points from this repository."""
        options = {"remove_points_ids": ",".join(sorted(point_ids)), "swarm_archive_cluster_id": cluster_id}
        if self.is_copy:
            options["swarm_data_use_copy"] = self.label
        return f"ansible-playbook quorate.swarm.remove_points {as_options(options)}"

    def with_cache(self, directory: Path | str) -> Repository:
        """The same repository, for restic on the controller with another cache. It is not for node_options()."""
        return dataclasses.replace(self, environment={**self.environment, "RESTIC_CACHE_DIR": str(directory)})

    def restic_at(self, address: str, cache: Path) -> ResticProgram:
        """restic on the controller, for a view of VOLUMES at another address."""
        variables = {"RESTIC_REPOSITORY": address, "RESTIC_CACHE_DIR": str(cache)}
        return self._program({**self._restic_environment(VOLUMES), **variables}, self._limits)

    def restic_with_source(self, source: Repository, address: str, credentials: t.Mapping[str, str]) -> ResticProgram:
        """restic for copies into VOLUMES, from the VOLUMES of another repository at this address."""
        of_source = {"RESTIC_FROM_REPOSITORY": address, "RESTIC_FROM_PASSWORD": source.node_password}
        of_source |= source._key_hint(VOLUMES, "RESTIC_FROM_KEY_HINT")
        environment = {**self._restic_environment(VOLUMES), **credentials, **self.environment, **of_source}
        environment["RESTIC_PROGRESS_FPS"] = "0.2"
        download = 0 if source.is_directory else source.limit_download
        limits = bandwidth_options(upload=self.limit_upload, download=download)
        return self._program(environment, limits)

    def _restic_in(self, part: str, directory: Path) -> ResticProgram:
        """restic on the controller, for a directory that opens with the password of POINTS or VOLUMES."""
        environment = {**self._restic_environment(part), "RESTIC_REPOSITORY": str(directory)}
        return self._program(environment, ()).with_timeout(OPEN_TIMEOUT)

    def _program(
        self, environment: t.Mapping[str, str], options: t.Sequence[str], index_repair: str = ""
    ) -> ResticProgram:
        timeout = math.inf if self.stall_timeout else self.timeout
        directories = [os.path.join(self.local_path, part) for part in (POINTS, VOLUMES) if self.local_path]
        return ResticProgram(
            environment,
            timeout=timeout,
            options=options,
            stall=self.stall_timeout,
            index_repair=index_repair,
            directories=directories,
        )

    def _restic_environment(self, part: str) -> dict[str, str]:
        own = {"RESTIC_REPOSITORY": self.address(part), "RESTIC_PASSWORD": self._password_of(part)}
        return {**self.controller_environment, **self._key_hint(part), **own}

    def _password_of(self, part: str) -> str:
        return self.password if part == POINTS else self.node_password

    def _key_hint(self, part: str, variable: str = "RESTIC_KEY_HINT") -> dict[str, str]:
        """The variable that names the key which restic tries first. Only the keys of a directory are known."""
        hint = key_hint(Path(self.address(part))) if self.is_directory else ""
        return {variable: hint} if hint else {}

    @property
    def _limits(self) -> list[str]:
        return bandwidth_options(upload=self.limit_upload, download=self.limit_download)

    def node_options(self, tunnel: str = "") -> dict[str, t.Any]:
        """The options with which a module reaches VOLUMES: at the address of a tunnel, or else by itself."""
        if self.nodes and not tunnel:
            variables = {**self.nodes.environment, "RESTIC_REPOSITORY": _address(self.nodes.location, VOLUMES)}
        else:  # the environment of a directory can only tune restic
            tuning = self.environment if self.is_directory else {}
            variables = {**tuning, **self._key_hint(VOLUMES), "RESTIC_REPOSITORY": tunnel}
        return {
            "password": self.node_password,
            "environment": [f"{name}={value}" for name, value in variables.items()],
            "transfer_timeout": self.timeout,
            "stall_timeout": self.stall_timeout,
            "limit_upload": self.limit_upload,
            "limit_download": self.limit_download,
        }


def names_directory(value: t.Any) -> bool:
    """Whether swarm_data_repository is a directory on the controller. It reads no file. Raises Refused."""
    return "directory" in _parsed(value, f"use {MAIN}")


def _address(location: str, part: str) -> str:
    if _BUCKET_ONLY.fullmatch(location):
        return f"{location}:{'' if location.startswith('b2') else '/'}{part}"
    return location + part if location.endswith((":", "/")) else f"{location}/{part}"


def _parsed(value: t.Any, attempted: str) -> dict[str, t.Any]:
    given = parse_destination(value, attempted)
    if not given:
        remedy = "Set it in the inventory, or add -e swarm_data_repository=DIRECTORY for one on the controller"
        raise Refused(attempted, "it is not set", remedy)
    return given


def _credentials(environment: t.Mapping[str, str]) -> dict[str, str]:
    """An environment without the variables that name a repository or its password."""
    own = (name for name in environment if name not in OWN_VARIABLES and not name.startswith("RESTIC_FROM_"))
    return {name: environment[name] for name in own}


def _node_access(given: t.Mapping[str, t.Any], location: str, attempted: str, *, is_main: bool) -> NodeAccess | None:
    """How nodes reach the backend.

    If either node-specific key is set, they get none of the controller's credentials. They never get the credentials of
    an entry of swarm_data_copies.
    """
    if given.keys().isdisjoint(NODE_KEYS):
        is_direct = is_main and "directory" not in given
        return NodeAccess(location, _credentials(given.get("environment", {}))) if is_direct else None
    if "directory" in given:
        remedy = f"Remove {' and '.join(NODE_KEYS)}"
        raise Refused(attempted, "the nodes reach a directory through the controller, without credentials", remedy)
    environment = given.get("node_environment", {})
    address = given.get("node_repository") or environment.get("RESTIC_REPOSITORY")
    if not address and public_address(location) != location:
        raise Refused(attempted, "the nodes would get the password in its address", "Set node_repository too")
    return NodeAccess(address or location, _credentials(environment))


def _limit(given: t.Mapping[str, t.Any], key: str, attempted: str) -> int:
    text = str(given.get(key, 0)).strip()
    if not text.isdecimal():
        raise Refused(attempted, f"{key} is {text!r}", "Set it to a whole number of KiB/s, such as 10240 for 10 MiB/s")
    return int(text)


def _location(given: t.Mapping[str, t.Any], attempted: str) -> str:
    """The absolute path of a directory, or the address of a backend."""
    if "directory" in given:
        path = parse_path(given["directory"])
        if re.search(r"\s[#;]", path) and not os.path.exists(path):
            remedy = (
                "In an INI inventory, put the comment on a line of its own. If it is no comment, create the directory"
            )
            raise Refused(attempted, f"the path {path!r} seems to end with a comment", remedy)
        return path
    if "repository_file" in given:
        text = _read(Path(parse_path(given["repository_file"])), "Correct repository_file")
    elif location_keys(given) == ["RESTIC_REPOSITORY"]:
        text = given["environment"]["RESTIC_REPOSITORY"]
    elif "repository" in given:
        text = given["repository"]
    else:
        raise Refused(attempted, "it names no place", f"Set one of {', '.join(LOCATIONS)}")
    location = parse_repository(text, attempted)
    if location.startswith("/"):
        remedy = "Use the key directory for a path on the controller, or local:PATH for one that all hosts share"
        raise Refused(attempted, "its repository is not the address of a backend, such as s3:HOST/BUCKET", remedy)
    return location


def _password(given: t.Mapping[str, t.Any], attempted: str) -> str:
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
    raise Refused(attempted, f"it has {ways[0]}", "Set either password or password_file")


def _read(path: Path, remedy: str) -> str:
    try:
        text = saved_text(path.read_bytes())
    except (OSError, UnicodeDecodeError) as error:
        raise Refused(
            f"read {path}", getattr(error, "strerror", "") or "it is damaged, or neither UTF-8 nor UTF-16", remedy
        ) from None
    if not text:
        raise Refused(f"read {path}", "it is empty", remedy)
    return text
