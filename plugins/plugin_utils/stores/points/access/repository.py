# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse swarm_data_repository or an entry of swarm_data_copies, and run restic on its parts.

`points` has the manifests and the raft archives, and only the controller opens it. Each host writes its own store, with
a password that is derived from the user's and does not reveal it (docs/reference/recovery_point_format.md).
"""

import dataclasses
import functools
import hashlib
import math
import os
import re
import typing as t
from pathlib import Path

from .....module_utils import say
from .....module_utils.archive.retention import KEEP, keep_rules
from .....module_utils.data.store.repository import OWN_VARIABLES, REPOSITORY_OPTIONS
from .....module_utils.data.store.repository_labels import label_of
from .....module_utils.errors import Refused, SwarmError
from .....module_utils.parsing.destinations import (
    LOCATIONS,
    NODE_KEYS,
    location_keys,
    parse_destination,
    parse_repository,
    password_keys,
    public_address,
)
from .....module_utils.parsing.paths import parse_path
from .....module_utils.parsing.text import saved_text
from .....module_utils.restic.restic_program import (
    OPEN_TIMEOUT,
    READ_CONFIG,
    REBUILD_INDEX,
    ResticProgram,
    bandwidth_options,
)
from ....framework.settings.backup_password import (
    FORMER_PASSWORDS,
    PASSWORD,
    backup_password,
    former_passwords,
    missing_password,
)
from ....framework.settings.resolver import Settings
from ..point.manifest import SHARED_STORE
from .quick_key import add_quick_key, quick_key_of, stretched_key_of
from .stores import is_host_store

POINTS = "points"
VOLUMES = SHARED_STORE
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
#: Prints derive_password(), given the user's password on standard input.
_DERIVE = (
    "import hashlib, sys; print(hashlib.scrypt(sys.stdin.buffer.read().strip(), salt=sys.argv[1].encode(), "
    "n=32768, r=8, p=1, maxmem=2**26, dklen=32).hex())"
)
#: In a directory, the file in which releases before 2.0.0 kept a generated password.
PASSWORD_FILE = "password"
#: The variables of restic and Go that have no secret, and matter on a node too.
_TUNING = re.compile(
    r"GO(GC|MAXPROCS|MEMLIMIT)|TMPDIR|RESTIC_(CACHE_DIR|COMPRESSION|PACK_SIZE|READ_CONCURRENCY|FEATURES)"
)
#: The backends that separate bucket and path by a colon.
_BUCKET_ONLY = re.compile(r"(b2|azure|gs|swift):[^:]*")


@dataclasses.dataclass(frozen=True, repr=False)
class NodeAccess:
    """The address and the credentials with which the nodes reach a backend directly."""

    location: str
    environment: dict[str, str]


@dataclasses.dataclass(frozen=True, repr=False)
class Repository:
    """The parsed swarm_data_repository, or an entry of swarm_data_copies. It has secrets, and never enters a result."""

    location: str  #: a path on the controller, or the address of a backend
    is_directory: bool
    given_password: str  #: its own, or swarm_backup_password. Without one, only a directory with PASSWORD_FILE opens
    environment: dict[str, str]
    initialize: bool
    timeout: int
    keep: dict[str, int]
    nodes: NodeAccess | None = None  #: None unless the user has given the nodes their own access
    variable: str = MAIN  #: where it is configured, for messages
    name: str = ""
    password_file: str = ""  #: where the given password was read, if in a file
    limit_upload: int = 0  #: KiB/s
    limit_download: int = 0  #: KiB/s
    stall_timeout: int = 0  #: 0 if `timeout` limits a whole transfer
    has_own_password: bool = True
    former_passwords: tuple[str, ...] = ()

    @classmethod
    def parse(cls, value: t.Any, variable: str = MAIN, settings: Settings | None = None) -> Repository:
        """Parse a repository setting (a path or a dictionary), and read its files and passwords. Raises Refused."""
        attempted = f"use {variable}"
        given = _parsed(value, attempted)
        unknown = sorted(given.keys() - _KEYS)
        if unknown:
            raise Refused(attempted, f"it has no key {', '.join(unknown)}", f"Use {', '.join(sorted(_KEYS))}")
        location = _location(given, attempted)
        own_password = _password(given, attempted)
        password = own_password or (backup_password(settings) if settings else "")
        is_directory = "directory" in given
        if not password and not is_directory:
            raise missing_password(attempted)
        return cls(
            location=location,
            is_directory=is_directory,
            given_password=password,
            environment=_credentials(given.get("environment", {})),
            initialize=given.get("initialize", is_directory),
            timeout=given.get("timeout", REPOSITORY_OPTIONS["transfer_timeout"]["default"]),
            keep=keep_rules(given, attempted=attempted),
            nodes=_node_access(given, location, attempted),
            variable=variable,
            name=str(given.get("name", "")).strip(),
            password_file=parse_path(given.get("password_file")),
            limit_upload=_limit(given, "limit_upload", attempted),
            limit_download=_limit(given, "limit_download", attempted),
            stall_timeout=given.get("stall_timeout", 0 if "timeout" in given else _STALL_TIMEOUT),
            has_own_password=bool(own_password),
            former_passwords=tuple(former_passwords(settings)) if settings else (),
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
        """The repository's directory on the controller; empty for a remote backend."""
        return self.location.removeprefix("local:") if self.backend == "local" else ""

    @property
    def swarm_label(self) -> str:
        """The label by which a swarm remembers this repository. It stays the same when credentials change."""
        place = os.path.normpath(self.local_path) if self.local_path else re.sub(r"://.*@", "://", str(self))
        return label_of(place.rstrip("/"))

    @property
    def stored_password_file(self) -> Path | None:
        """The path of the password file inside the repository's directory; None if there is none."""
        file = Path(self.location, PASSWORD_FILE)
        return file if self.is_directory and os.path.lexists(file) else None

    def address(self, part: str) -> str:
        """Return the controller's restic address for POINTS or a store. The empty part is the location itself."""
        return _address(self.location, part)

    def require_password(self) -> None:
        """Raise Refused unless a backup can be encrypted with a password that is kept away from it."""
        attempted = f"store a backup in {self.variable}"
        if not self.given_password:
            raise missing_password(attempted)
        if (
            self.password_file
            and self.local_path
            and Path(self.password_file).resolve().is_relative_to(Path(self.local_path).resolve())
        ):
            cause = f"its password_file lies in {self.local_path}, so every copy of that directory can be decrypted"
            raise Refused(attempted, cause, "Move that file out of the directory, and correct password_file")

    def require_points(self) -> None:
        """Raise Refused for a directory that no backup has used. restic would advise to run restic init."""
        if self.is_directory and not Path(self.location, POINTS).exists():
            remedy = say.text(t"Correct {self.variable}, or make the first backup: {say.playbook('backup_data')}")
            raise Refused(f"use {self.variable}", f"{self.location} on the controller has no recovery points", remedy)

    def create_directory(self) -> None:
        try:
            Path(self.location).mkdir(mode=0o700, parents=True, exist_ok=True)
        except OSError as error:
            remedy = "Choose a directory that the user who runs Ansible can write"
            raise Refused(f"create {self.location} on the controller", say.quoted(error.strerror), remedy) from error

    def add_quick_keys(self) -> None:
        """Add the keys with which restic opens POINTS and VOLUMES of a directory without stretching a password again."""
        for part in (POINTS, VOLUMES) if self.is_directory else ():
            password = derive_password(self.password, part)
            restic = self.restic(part).with_timeout(OPEN_TIMEOUT)
            add_quick_key(Path(self.address(part)), password, restic, functools.partial(self._restic_in, password))

    @property
    def earlier_passwords(self) -> list[str]:
        """The earlier passwords that may open the repository: the former ones, and that in its PASSWORD_FILE. Raises Refused."""
        passwords = list(self.former_passwords)
        if file := self.stored_password_file:
            passwords.append(_read(file, f"Correct it, or move it away and list its password in {FORMER_PASSWORDS}"))
        return [password for password in dict.fromkeys(passwords) if password != self.given_password]

    @functools.cached_property
    def password(self) -> str:
        """The password that opens POINTS now, and so all parts, because a change adds its key to POINTS last. Raises Refused."""
        candidates = [password for password in (self.given_password, *self.earlier_passwords) if password]
        if not candidates:
            self.require_points()
            raise Refused(f"open {self.variable}", f"{PASSWORD} is not set", "Set it to the password of these backups")
        if len(candidates) == 1:
            return candidates[0]
        return next((password for password in candidates if not self._rejects(password)), candidates[0])

    def _rejects(self, password: str) -> bool:
        """Whether restic says that a password is wrong. Any other failure will recur, and is reported then."""
        try:
            self.with_password(password).restic(POINTS).with_timeout(OPEN_TIMEOUT).run(READ_CONFIG)
        except SwarmError as error:
            return "wrong password" in getattr(error, "messages", "")
        return False

    def with_password(self, password: str) -> Repository:
        """Return a copy of this object that uses only the given password."""
        other = dataclasses.replace(self)
        vars(other)["password"] = password
        return other

    def password_of(self, part: str) -> str:
        """Return the password of a store, or the user's for any other part."""
        return derive_password(self.password, part) if part.startswith(VOLUMES) else self.password

    @property
    def controller_environment(self) -> dict[str, str]:
        """The environment of a program on the controller, with the credentials of the backend."""
        return {**_credentials(os.environ), "TZ": "UTC", **self.environment}

    def restic(self, part: str) -> ResticProgram:
        """Return the controller's restic for POINTS or a store."""
        return self._program(self._restic_environment(part), self._limits, self.index_repair(part))

    def index_repair(self, *parts: str) -> str:
        """Return instructions that end with the command which rebuilds the index of POINTS or of stores. They have no secret."""
        file = self.password_file or ("" if self.given_password else os.path.join(self.location, PASSWORD_FILE))
        steps = [] if file else ["Export the repository's password as PASSWORD."]
        if not self.local_path:
            steps.append("Give restic the credentials of the backend.")
        commands = []
        for part in parts:
            password = say.command(t"cat {file}" if file else "printenv PASSWORD")
            if part.startswith(VOLUMES):
                password = say.command(t"{password} | python3 -c {_DERIVE} {f'quorate.swarm {part}'}")
            restic = say.words(["restic", "-r", public_address(self.address(part)), *REBUILD_INDEX])
            commands.append(say.command(t"RESTIC_PASSWORD=$({password}) {restic}"))
        # The shell comment keeps the rest of a message out of the pasted command.
        command = say.command(t"{say.literal(' && '.join(commands))} # deletes no packs")
        return say.join(" ", [*steps, "Run on the controller:", command])

    def removal_command(self, cluster_id: str, point_ids: t.Iterable[str]) -> str:
        """Return the command that prints the plan for removing recovery points from this repository."""
        options = {"remove_points_ids": ",".join(sorted(point_ids)), "swarm_archive_cluster_id": cluster_id}
        if self.is_copy:
            options["swarm_data_use_copy"] = self.label
        return say.playbook("remove_points", options)

    def with_cache(self, directory: Path | str) -> Repository:
        """Return this repository with another cache directory for the controller's restic. It is not for node_options()."""
        return dataclasses.replace(self, environment={**self.environment, "RESTIC_CACHE_DIR": str(directory)})

    def restic_at(self, store: str, address: str, cache: Path) -> ResticProgram:
        """Return the controller's restic for a view of a store at another address."""
        variables = {"RESTIC_REPOSITORY": address, "RESTIC_CACHE_DIR": str(cache)}
        return self._program({**self._restic_environment(store), **variables}, self._limits)

    def restic_with_source(
        self, store: str, source: Repository, address: str, credentials: t.Mapping[str, str]
    ) -> ResticProgram:
        """Return restic for copying into a store, from the same store of another repository at this address."""
        of_source = {f"RESTIC_FROM_{name}": value for name, value in source._key_of(store).items()}
        of_source["RESTIC_FROM_REPOSITORY"] = address
        environment = {**self._restic_environment(store), **credentials, **self.environment, **of_source}
        environment["RESTIC_PROGRESS_FPS"] = "0.2"
        download = 0 if source.is_directory else source.limit_download
        limits = bandwidth_options(upload=self.limit_upload, download=download)
        return self._program(environment, limits)

    def _restic_in(self, password: str, directory: Path) -> ResticProgram:
        """Return the controller's restic for any directory."""
        environment = {**self.controller_environment, "RESTIC_REPOSITORY": str(directory), "RESTIC_PASSWORD": password}
        return self._program(environment, ()).with_timeout(OPEN_TIMEOUT)

    def _program(
        self, environment: t.Mapping[str, str], options: t.Sequence[str], index_repair: str = ""
    ) -> ResticProgram:
        timeout = math.inf if self.stall_timeout else self.timeout
        parts = [POINTS, *stores_in_directory(Path(self.local_path))] if self.local_path else []
        directories = [os.path.join(self.local_path, part) for part in parts]
        return ResticProgram(
            environment,
            timeout=timeout,
            options=options,
            stall=self.stall_timeout,
            index_repair=index_repair,
            directories=directories,
        )

    def _restic_environment(self, part: str) -> dict[str, str]:
        key = {f"RESTIC_{name}": value for name, value in self._key_of(part).items()}
        return {**self.controller_environment, **key, "RESTIC_REPOSITORY": self.address(part)}

    def _key_of(self, part: str) -> dict[str, str]:
        """Return the PASSWORD of a part, and the KEY_HINT that restic tries first. Only the keys of a directory are known."""
        if not self.is_directory or not part:
            return {"PASSWORD": self.password_of(part)}
        path = Path(self.address(part))
        derived = derive_password(self.password, part)
        if hint := quick_key_of(path, derived):
            return {"PASSWORD": derived, "KEY_HINT": hint}
        password = self.password_of(part)
        hint = quick_key_of(path, password) or stretched_key_of(path)
        return {"PASSWORD": password, **({"KEY_HINT": hint} if hint else {})}

    @property
    def _limits(self) -> list[str]:
        return bandwidth_options(upload=self.limit_upload, download=self.limit_download)

    def node_options(self, store: str, tunnel: str = "") -> dict[str, t.Any]:
        """Return the module options by which a host reaches its store: with its own access, or else through a tunnel."""
        if self.nodes:
            return self.options_at(
                _address(self.nodes.location, store), self.password_of(store), self.nodes.environment
            )
        options = self.options_at(tunnel, self.password_of(store))
        if hint := self._key_of(store).get("KEY_HINT"):
            options["environment"].append(f"RESTIC_KEY_HINT={hint}")
        return options

    def options_at(
        self, address: str, password: str, credentials: t.Mapping[str, str] | None = None
    ) -> dict[str, t.Any]:
        """Return the module options for the restic repository at an address. Of the controller's variables, only tuning ones are passed."""
        tuning = {name: value for name, value in self.environment.items() if _TUNING.fullmatch(name)}
        variables = {**(tuning if credentials is None else credentials), "RESTIC_REPOSITORY": address}
        return {
            "password": password,
            "environment": [f"{name}={value}" for name, value in variables.items()],
            "transfer_timeout": self.timeout,
            "stall_timeout": self.stall_timeout,
            "limit_upload": self.limit_upload,
            "limit_download": self.limit_download,
        }


@functools.cache
def derive_password(password: str, part: str) -> str:
    """Derive the password of a store, or of the quick key of POINTS, with scrypt. The cost is restic's own minimum. Raises Refused."""
    salt = f"quorate.swarm {part}".encode()
    try:
        return hashlib.scrypt(password.encode(), salt=salt, n=32768, r=8, p=1, maxmem=64 << 20, dklen=32).hex()
    except ValueError as error:
        cause = say.text(t"the controller's OpenSSL refuses scrypt, as it does in FIPS mode ({say.quoted(error)})")
        remedy = "Use a controller without FIPS mode for application data. quorate.swarm.backup needs no scrypt"
        raise Refused("derive the password of a repository", cause, remedy) from None


def stores_in_directory(path: Path) -> list[str]:
    """List the stores in a repository directory: VOLUMES, then those of the hosts."""
    return [VOLUMES, *sorted(store.name for store in path.glob(f"{VOLUMES}-*") if is_host_store(store.name))]


def _address(location: str, part: str) -> str:
    if not part and not _BUCKET_ONLY.fullmatch(location):
        return location
    if _BUCKET_ONLY.fullmatch(location):
        return f"{location}:{'' if location.startswith('b2') else '/'}{part}"
    return location + part if location.endswith((":", "/")) else f"{location}/{part}"


def _parsed(value: t.Any, attempted: str) -> dict[str, t.Any]:
    given = parse_destination(value, attempted)
    if not given:
        remedy = say.text(
            t"Set it in the inventory, or add {say.options({'swarm_data_repository': 'DIRECTORY'})} for one on the controller"
        )
        raise Refused(attempted, "it is not set", remedy)
    return given


def _credentials(environment: t.Mapping[str, str]) -> dict[str, str]:
    """Return an environment without the variables that name a repository or its password."""
    own = (name for name in environment if name not in OWN_VARIABLES and not name.startswith("RESTIC_FROM_"))
    return {name: environment[name] for name in own}


def _node_access(given: t.Mapping[str, t.Any], location: str, attempted: str) -> NodeAccess | None:
    """Parse the nodes' own access to the backend, if any is set. They get none of the controller's credentials."""
    if given.keys().isdisjoint(NODE_KEYS):
        return None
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
    """Return the absolute path of a directory, or the address of a backend."""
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
    """Return the password; empty if none is given."""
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
