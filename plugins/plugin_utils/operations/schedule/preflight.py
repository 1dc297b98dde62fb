# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the settings of a schedule and the files that they name, inside the ansible-playbook of its trial."""

import contextlib
import dataclasses
import hashlib
import json
import os
import re
import shutil
import typing as t
from pathlib import Path

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ....module_utils import say
from ....module_utils.encoding import Json, encode
from ....module_utils.errors import Refused, SwarmError
from ....module_utils.parsing.paths import parse_path
from ...framework.keys.escrow import escrow_of
from ...framework.output.heartbeat import Monitor
from ...framework.output.notification import Recipient
from ...framework.planning.decoding import decode
from ...framework.planning.options.verify_backup import VerifyBackupOptions
from ...framework.planning.outcome import message_of
from ...framework.settings import heartbeat_urls
from ...framework.settings.removed_names import refuse_removed, removed_names
from ...framework.settings.resolver import Settings
from ...framework.settings.specs import SHARED_ROLE, options_of, spec_of
from ...framework.settings.unread_variables import describe_unread, project_directories
from ...stores.archives.copies import parse_copy_entry
from ...stores.archives.protection import require_protected_copies
from ...stores.points.access.directory import nearest_existing
from ...stores.points.access.repositories import (
    COPIES,
    copies_of,
    has_data_repository,
    main_repository,
    repository_in_use,
)
from ...stores.points.access.repository import MAIN, POINTS, Repository
from ...stores.points.verification.subjects import Subjects

#: Starts a line of findings. Another version of the collection may read that line, so its fields can only be added to.
_MARKER = "quorate.swarm preflight 1: "
#: The entry points of the role swarm whose variables a role reads, besides main.
_ENTRY_POINTS = {
    "backup": ("copy", "heartbeat"),
    "backup_data": ("repository", "data", "heartbeat"),
    "copy_archive": ("copy",),
    "verify_backup": ("fetch", "repository", "data", "heartbeat"),
}


@dataclasses.dataclass
class PreflightFindings:
    """What the preflight found for one host."""

    host: str
    login_error: str = ""
    problem: str = ""  #: with its remedy
    notes: list[str] = dataclasses.field(default_factory=list)
    fingerprints: dict[str, str] = dataclasses.field(default_factory=dict)
    overridden: list[str] = dataclasses.field(default_factory=list)  #: compared variables that the schedule has with -e
    has_data_repository: bool = False
    has_remote_copies: bool = False  #: whether swarm_copies has a destination that is no directory of the controller
    in_home: list[str] = dataclasses.field(default_factory=list)  #: variables that store backups below `~`
    has_alerts: bool = False
    has_offsite: bool = False  #: whether there is a secondary repository, or the main one is not on the controller
    missing_escrow: str = ""  #: the absolute path of an escrow file that does not exist

    def as_line(self) -> str:
        return _MARKER + json.dumps(encode(self))

    @classmethod
    def in_output(cls, output: str) -> list[PreflightFindings]:
        lines = re.findall(rf"{re.escape(_MARKER)}(\{{.*\}})", output)
        return [decode(cls, json.loads(line)) for line in lines]


def given_settings(settings: Settings, role: str) -> dict[str, str]:
    """Return the fingerprints of the variables that a role reads, and that this run was given with -e."""
    given = set(settings.extra_vars) - {"swarm_unrelated_variables"}
    fingerprints = {}
    for name in sorted(given.intersection(_names_read_by(role))):
        try:
            fingerprints[name] = _fingerprint(_value(settings, name))
        except Refused:  # it may use variables of the nodes; then only the same -e in the schedule satisfies it
            fingerprints[name] = ""
    return fingerprints


def inspect(action: t.Any, settings: Settings, compared: t.Sequence[str], login: Json) -> PreflightFindings:
    """Check the settings of the role that is about to run, if there is one. Nothing is written."""
    findings = PreflightFindings(settings.variables["inventory_hostname"])
    if login.get("failed") or login.get("unreachable"):
        findings.login_error = str(login.get("module_stderr") or message_of(login)).strip() or "the login failed"
    if not settings.roles:
        return findings
    role = settings.roles[0]
    findings.has_data_repository = has_data_repository(settings)
    of_caller = settings.variables.get("__preflight", {}).get("directories", ())
    findings.problem = describe_unread(settings, _names_read_by(role), [*project_directories(), *of_caller])
    try:
        refuse_removed(removed_names(settings), f"run the role {role}")
        findings.fingerprints = {name: _fingerprint(_value(settings, name)) for name in compared}
        findings.overridden = list(given_settings(settings, role))
        values = {name: _value(settings, name) for name in _names_read_by(role)}
        for name in (heartbeat_urls.VARIABLE, heartbeat_urls.FAILURE_VARIABLE):
            if values.get(name):
                Monitor.parse(values[name], name)
        for number, url in enumerate(
            heartbeat_urls.notify_urls(settings) if heartbeat_urls.NOTIFY_VARIABLE in values else (), 1
        ):
            Recipient(url, number)
        findings.has_alerts = any(values.get(name) for name in heartbeat_urls.VARIABLES)
        destinations = [parse_copy_entry(copy) for copy in values.get("swarm_copies") or ()]
        findings.has_remote_copies = not all(
            entry.get("host") == "localhost" and "directory" in entry for entry in destinations
        )
        if escrow := escrow_of(action, settings):
            escrow.entries()
        if (file := values.get("swarm_escrow_file")) and not os.path.exists(parse_path(file)):
            findings.missing_escrow = os.path.abspath(parse_path(file))
        for repository in _repositories(settings, role, values):
            _require_usable(repository)
            findings.has_offsite |= repository.is_copy or not repository.local_path
            if repository.is_directory:
                findings.notes.append(f"{repository.variable} is {repository.location}")
        findings.in_home = [name for name in (MAIN, COPIES) if findings.notes and _names_home(values.get(name))]
        if any(_names_home(entry.get("directory")) for entry in destinations if entry.get("host") == "localhost"):
            findings.in_home.append("swarm_copies")
        if destinations and not _is_worker(settings):
            require_protected_copies(settings)
    except (SwarmError, AnsibleError) as error:  # Settings quotes no secret
        findings.problem = findings.problem or str(error)
    return findings


def foresee_data_repository(settings: Settings, arguments: t.Sequence[str]) -> bool:
    """Tell from this run's own inventory whether a schedule will have a data repository. Raises Refused if it cannot."""
    managers = settings.variables["groups"].get(settings.get("swarm_managers_group"), ())
    if has_data_repository(settings) or any(has_data_repository(settings.for_host(host)) for host in managers):
        return True
    if not managers or any("@" in argument or MAIN in argument for argument in arguments):
        raise Refused(
            "choose the playbook",
            "without the trial, this run cannot tell whether the schedule has a data repository",
            t"If it has one, add {say.options({'schedule_playbook': 'quorate.swarm.backup_data'})}. "
            t"If it has none, add {say.options({'schedule_playbook': 'quorate.swarm.backup'})}",
        )
    return False


def foresee_secondary(settings: Settings) -> str:
    """Return the value of swarm_data_use_copy that selects the first secondary repository of every swarm; empty if none does."""
    selectors = set()
    for host in settings.variables["groups"].get(settings.get("swarm_managers_group"), ()):
        with contextlib.suppress(AnsibleError):  # the backup reports that
            copies = copies_of(settings.for_host(host))
            selectors.add(copies[0].selector if copies else "")
    return selectors.pop() if len(selectors) == 1 else ""


def _names_home(value: t.Any) -> bool:
    """Whether a setting has a path whose meaning depends on the user."""
    if isinstance(value, (dict, list)):
        return any(map(_names_home, value.values() if isinstance(value, dict) else value))
    return str(value).startswith("~/")


def _names_read_by(role: str) -> list[str]:
    return [*options_of(role), *options_of(SHARED_ROLE, "main", *_ENTRY_POINTS.get(role, ()))] if role else []


def _value(settings: Settings, name: str) -> t.Any:
    """Return a variable, decrypted and converted to its documented type. Errors do not quote it."""
    try:
        value = json.loads(json.dumps(settings.get(name), default=str))
    except AnsibleError:
        cause = "it cannot be decrypted, or its template is invalid or uses an undefined variable"
        raise Refused(f"read {name}", cause, "Correct it, or add --vault-password-file to schedule_arguments") from None
    if value is None:
        return None
    checked = ArgumentSpecValidator({name: spec_of(name)}).validate({name: value})
    if checked.error_messages:
        allowed = ", ".join(spec_of(name).get("choices", ())) or f"a value of type {spec_of(name).get('type')}"
        raise Refused(f"use {name}", "its value is invalid", f"Use {allowed}")
    return checked.validated_parameters[name]


def _fingerprint(value: t.Any) -> str:
    """Return a digest of a value, long enough to tell values apart and too short to identify a password."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:6]


def _repositories(settings: Settings, role: str, values: Json) -> list[Repository]:
    if role == "backup_data" and (values[MAIN] or not _is_worker(settings)):  # a worker can use that of its managers
        main = main_repository(settings)
        repositories = [main, *(copy.repository for copy in copies_of(settings, main))]
        for repository in repositories:
            repository.require_password()
        return repositories
    if role == "verify_backup" and _verifies_data(values):
        return [repository_in_use(settings)]
    return []


def _is_worker(settings: Settings) -> bool:
    groups = settings.variables.get("group_names", ())
    return settings.get("swarm_workers_group") in groups and settings.get("swarm_managers_group") not in groups


def _verifies_data(values: Json) -> bool:
    options = decode(VerifyBackupOptions, {name.removeprefix("verify_backup_"): values[name] for name in values})
    return Subjects.of(options, lambda name: bool(values[name])).points


def _require_usable(repository: Repository) -> None:
    """Check the settings of a repository. It need not exist yet, and a backend is not contacted."""
    attempted = f"use {repository.variable}"
    for program in ("restic",) if repository.backend == "rest" else ("restic", "rclone"):
        if not shutil.which(program):
            raise Refused(attempted, f"{program} is not on the PATH", "Install it, or set PATH in schedule_environment")
    if not repository.local_path:
        return
    points = Path(repository.local_path, POINTS).absolute()
    nearest = nearest_existing(points)
    if not os.path.isdir(nearest) or not os.access(nearest, os.W_OK | os.X_OK):
        remedy = f"Make that user the owner of the directory {repository.local_path}"
        raise Refused(attempted, f"this user cannot write in {nearest}", remedy)
