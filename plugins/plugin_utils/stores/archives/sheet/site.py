# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the destinations of backups for the recovery sheet. Each secret is replaced by a name."""

import contextlib
import dataclasses
import re
import socket
import typing as t

from ansible.errors import AnsibleError

from .....module_utils.errors import SwarmError
from .....module_utils.parsing.destinations import public_address, shares_password
from .....module_utils.parsing.lists import parse_list
from .....module_utils.parsing.paths import parse_path
from .....module_utils.yaml_text import Template
from ....framework.runtime.execution_environment import is_execution_environment
from ....framework.settings.backup_password import PASSWORD
from ....framework.settings.resolver import DECLARATIONS, Settings
from ...points.access.repositories import COPIES, copies_of, main_repository
from ...points.access.repository import MAIN, Repository
from ..copies import is_encrypted, parse_copy_entry

#: The only variables of a backend whose values are printed.
_PUBLIC = re.compile(r"AWS_(DEFAULT_)?REGION|OS_REGION_NAME|RCLONE_CONFIG_\w+_(TYPE|PROVIDER|REGION)")
#: Variables that a restore does not need, or that the sheet gives as keys.
_OMITTED = re.compile(r"GO(GC|MAXPROCS)|TMPDIR|RESTIC_(CACHE_DIR|COMPRESSION|PACK_SIZE|(PASSWORD|REPOSITORY)\w*)")
#: What a backend takes from the account that runs restic, unless its environment is given.
_OF_ACCOUNT = {
    "sftp": "SSH key and configuration",
    "rclone": "rclone.conf",
    **dict.fromkeys(("s3", "b2", "azure", "gs", "swift"), "login"),
}


@dataclasses.dataclass(frozen=True)
class Secret:
    name: str
    origin: str  #: where backups read it
    is_variable: bool = True  #: False for a file or a login that the new controller needs


@dataclasses.dataclass
class Site:
    """The backup destinations and settings for the recovery sheet. No attribute contains a secret."""

    controller: str
    escrow: str  #: where the unlock keys are; empty if that is not known
    kept_in: dict[str, str]  #: by the name of a secret, or `default`
    repositories: dict[str, str] = dataclasses.field(default_factory=dict)  #: the user's names, by variable
    archives: list[dict[str, str]] = dataclasses.field(default_factory=list)  #: the variables that read each copy
    variables: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    secrets: list[Secret] = dataclasses.field(default_factory=list)
    unreadable: list[str] = dataclasses.field(default_factory=list)

    @classmethod
    def of(cls, settings: Settings) -> Site:
        controller = "AWX" if is_execution_environment(settings.variables) else socket.gethostname()
        kept_in = settings.get("swarm_secrets_kept_in") or ""
        notes = kept_in if isinstance(kept_in, t.Mapping) else {"default": kept_in}
        site = cls(controller, _escrow(settings, controller), {str(name): str(text) for name, text in notes.items()})
        with site._reading(COPIES):
            for entry in copies_of(settings):
                with site._reading(entry.label):
                    site._add_repository(f"copy{entry.number}", entry.repository)
        with site._reading(MAIN):
            if settings.get(MAIN):
                site._add_repository("main", main_repository(settings))
        with site._reading("swarm_copies"):
            for number, copy in enumerate(settings.get("swarm_copies"), 1):
                site._add_archives(number, parse_copy_entry(copy))
        if (service := settings.get("swarm_engine_service")) != "docker":
            site.variables["swarm_engine_service"] = service
        for name in DECLARATIONS:
            with site._reading(name):
                if declared := settings.get(name):
                    site.variables[name] = list(map(str, declared))
        return site

    @property
    def first_choice(self) -> str:
        """The variable of the repository that is most likely to outlive the controller, and to have the newest point."""
        remote = [name for name in self.repositories if "directory" not in self.variables[name]]
        return "main" if "main" in remote else next(iter(remote or self.repositories))

    @contextlib.contextmanager
    def _reading(self, what: str) -> t.Iterator[None]:
        """Record a setting as unreadable if the block fails.

        A setting of another playbook may be in a vault that this run cannot open.
        """
        try:
            yield
        except AnsibleError, SwarmError:
            self.unreadable.append(what)

    def _add_secret(self, name: str, origin: str) -> Template:
        self.secrets.append(Secret(name, origin))
        return Template.of(name)

    def _add_backup_password(self) -> None:
        """Add swarm_backup_password to the secrets on the sheet, once, however many destinations need it."""
        if PASSWORD not in self.variables:
            self.variables[PASSWORD] = self._add_secret("backup_password", PASSWORD)

    def _add_repository(self, name: str, repository: Repository) -> None:
        origin = repository.variable
        if repository.local_path:
            value: dict[str, t.Any] = {"directory": repository.local_path}
        else:
            value = self._backend(name, repository.location, repository.environment, origin)
        if repository.has_own_password:
            file = repository.password_file
            value["password"] = self._add_secret(f"{name}_password", f"{file} on {self.controller}" if file else origin)
        else:
            self._add_backup_password()
        self.repositories[name] = repository.name
        self.variables[name] = value

    def _add_archives(self, number: int, copy: t.Mapping[str, t.Any]) -> None:
        name = f"archives{number}"
        origin = f"entry {number} of swarm_copies"
        host = copy.get("host", "")
        machine = {"": "the managers", "localhost": self.controller}.get(host, host)
        if "directory" in copy:
            directory = parse_path(copy["directory"], remote=host != "localhost")
            reading = {"swarm_archive_on": host, "swarm_backup_directory": directory}
            if copy.get("recipients"):
                reading["swarm_archive_age_identity"] = f"{name}_identity"
                recipients = " or ".join(str(recipient)[:24] for recipient in parse_list(copy["recipients"]))
                self.secrets.append(Secret(f"{name}_identity", f"the age identity file for {recipients}...", False))
            elif is_encrypted(copy):
                self._add_backup_password()
            self.archives.append(reading)
            return
        environment = copy.get("environment", {})

        def origin_of(key: str) -> str:
            file = copy.get(f"{key}_file") or environment.get(f"RESTIC_{key.upper()}_FILE")
            return f"{file} on {machine}" if file else origin

        address = copy.get("repository") or environment.get("RESTIC_REPOSITORY", "")
        value = self._backend(name, address, environment, origin)
        if not address:
            value["repository"] = self._add_secret(f"{name}_address", origin_of("repository"))
        if isinstance(value["repository"], Template):  # the key repository must not have a password
            value.setdefault("environment", {})["RESTIC_REPOSITORY"] = value.pop("repository")
        if shares_password(copy):
            self._add_backup_password()
        else:
            value["password"] = self._add_secret(f"{name}_password", origin_of("password"))
        self.variables[name] = value
        self.archives.append({"swarm_archive_on": host or "localhost", "swarm_archive_restic": Template.of(name)})

    def _backend(self, name: str, address: str, environment: t.Mapping[str, str], origin: str) -> dict[str, t.Any]:
        variables: dict[str, str | Template] = {}
        for key, text in environment.items():
            if _OMITTED.fullmatch(key):
                continue
            if _PUBLIC.fullmatch(key):
                variables[key] = text
            else:
                secret_name = re.sub(r"\W", "_", f"{name}_{key}").lower()
                variables[key] = self._add_secret(secret_name, origin)
        login = _OF_ACCOUNT.get(address.partition(":")[0])
        if login and not any(isinstance(variable, Template) for variable in variables.values()):
            self.secrets.append(Secret(f"{name}_login", f"the {login} of the user who makes backups", False))
        value = {"repository": self._address(name, address, origin), "environment": variables}
        return {key: setting for key, setting in value.items() if setting}

    def _address(self, name: str, address: str, origin: str) -> str:
        public = public_address(address)
        if public == address:
            return address
        if "{" in public or public.endswith("=***"):
            return self._add_secret(f"{name}_address", f"{origin}, which begins with {public}")
        return Template(public.replace("***", self._add_secret(f"{name}_url_password", origin)))


def _escrow(settings: Settings, controller: str) -> str:
    if file := settings.get("swarm_escrow_file"):
        return f"the escrow {file} on {controller}; open a copy with ansible-vault view"
    if program := settings.get("swarm_escrow_program"):
        return f"the store of the escrow program {program}"
    return ""
