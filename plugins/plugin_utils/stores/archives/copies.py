# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse and validate the destinations in swarm_copies."""

import contextlib
import dataclasses
import os
import re
import typing as t
from pathlib import Path

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils.archive.places import PLACE_ARGUMENTS
from ....module_utils.archive.retention import KEEP, keep_rules
from ....module_utils.encoding import OMIT_NONE, Json
from ....module_utils.errors import Refused
from ....module_utils.parsing.destinations import (
    is_address,
    location_keys,
    parse_destination,
    shares_password,
    without_credentials,
)
from ....module_utils.parsing.lists import parse_list
from ....module_utils.parsing.paths import parse_path
from ....module_utils.parsing.text import saved_text
from ...framework.planning.plan import Play

#: What a copy can have, beside `host` and `become`: for a directory, and for a restic repository.
_OF_DIRECTORIES = frozenset({"directory", "encrypt", "recipients", *KEEP})
_OF_RESTIC = frozenset(
    {"repository", "repository_file", "password", "password_file", "environment", "initialize", "timeout", *KEEP}
)
_RECIPIENT = re.compile(r"age1[0-9a-z]{58}|ssh-(ed25519|rsa) [A-Za-z0-9+/=]+( .*)?")


@dataclasses.dataclass(frozen=True)
class CopyDestination:
    """A validated entry of swarm_copies, without its secrets."""

    place: int  #: its index in swarm_copies
    host: str  #: empty for the host that has the archive
    recipients: list[str]
    target: str  #: its description, for messages and metrics
    become: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: only if the entry sets it
    is_encrypted_by_controller: bool = False  #: whether it is a directory whose archives get swarm_backup_password


def parse_copy_entry(copy: t.Any, attempted: str = "use swarm_copies") -> Json:
    """Parse an entry of swarm_copies, omitting unset keys. Raises Refused.

    A path alone is a directory on the controller, which is also the host of a repository without its own password.
    """
    given = parse_destination(copy, attempted, host_of_path="localhost")
    if shares_password(given):
        given.setdefault("host", "localhost")
    if given.get("host") == "localhost":
        for name in given.keys() & {"directory", "repository_file", "password_file"}:
            if not given[name].startswith(("/", "~")):  # others stay as typed: they are labels of metrics
                given[name] = parse_path(given[name])
    return given


def is_encrypted(entry: t.Mapping[str, t.Any], attempted: str = "use swarm_copies") -> bool:
    """Whether a parsed entry of swarm_copies leaves encryption on, which is the default. Raises Refused."""
    try:
        return bool(boolean(entry.get("encrypt", True)))
    except TypeError:
        raise Refused(attempted, f"encrypt is {entry['encrypt']!r}", "Set encrypt to true or false") from None


def allows_become(copy: t.Any) -> bool:
    """Whether an entry of swarm_copies allows privilege escalation on its host. Raises TypeError for no boolean."""
    return bool(boolean(parse_copy_entry(copy).get("become", True)))


def entry_at(copies: t.Sequence[t.Any], index: t.Any) -> Json:
    """Return the entry of swarm_copies that the option place names. Raises Refused if any entry is invalid.

    A comma in an address splits it into several entries, of which the later ones look like relative paths.
    """
    entries = [parse_copy_entry(copy, f"validate destination {number}") for number, copy in enumerate(copies, 1)]
    if not str(index).isdecimal() or int(index) >= len(entries):
        raise Refused("use swarm_copies", f"it has no entry {index}", "Correct place, which counts from 0")
    return entries[int(index)]


def place_options(copy: t.Any, attempted: str = "use swarm_copies") -> Json:
    """Return the options of swarm_archive_copy for an entry of swarm_copies."""
    given = parse_copy_entry(copy, attempted)
    options = {name: value for name, value in given.items() if name not in ("host", "become", "recipients")}
    if "environment" in options:
        options["environment"] = [f"{name}={value}" for name, value in options["environment"].items()]
    return options


def source_options(source: t.Any, attempted: str = "use swarm_copies") -> Json:
    """Return the options of swarm_archive_fetch for a place that is described like an entry of swarm_copies."""
    return {name: value for name, value in place_options(source, attempted).items() if name in PLACE_ARGUMENTS}


def local_path(options: t.Mapping[str, t.Any]) -> str:
    """Return the directory to which swarm_archive_copy writes if it runs on the controller; empty for a remote backend."""
    if options.get("directory"):
        return str(options["directory"])
    environment = dict(str(assignment).partition("=")[::2] for assignment in options.get("environment") or ())
    address = options.get("repository") or environment.get("RESTIC_REPOSITORY", "")
    if file := options.get("repository_file") or environment.get("RESTIC_REPOSITORY_FILE"):
        with contextlib.suppress(OSError, ValueError):  # restic reports it
            address = saved_text(Path(os.path.expanduser(file)).read_bytes())
    path = str(address).removeprefix("local:")
    return "" if is_address(path) else path


def parse_destinations(copies: t.Iterable[t.Any], inventory: t.Iterable[str]) -> list[CopyDestination]:
    """Validate each entry of swarm_copies, given the hosts of the inventory. Raises Refused."""
    hosts = ("", "localhost", *inventory)
    return [_destination(number, copy, hosts) for number, copy in enumerate(copies)]


def copy_plan(play: Play) -> list[CopyDestination]:
    """Return the destinations in swarm_copies. Raises Refused if an entry is invalid."""
    if not play.shared.swarm_copies:
        return []
    plan = parse_destinations(play.shared.swarm_copies, play.groups["all"])
    targets = [entry.target for entry in plan]
    for target in targets:
        if targets.count(target) > 1:
            raise Refused("validate swarm_copies", f"{target} is named twice", "List each destination once")
    wishes = [own.values["swarm_copies"] for own in play.chosen.hosts.values()] if play.chosen else []
    for copies in wishes:
        if copies != play.shared.swarm_copies:
            plan = [_encrypted_as_in(copies, entry, play.shared.swarm_copies[entry.place]) for entry in plan]
    return plan


def _encrypted_as_in(others: t.Sequence[t.Any], destination: CopyDestination, copy: t.Any) -> CopyDestination:
    """Add the age recipients from another host's swarm_copies to a directory that has none.

    If that host lists the same directory, only this entry counts.
    """
    own = parse_copy_entry(copy)
    if destination.recipients or "directory" not in own:
        return destination
    entries = [parse_copy_entry(entry) for entry in others]
    same = [
        entry for entry in entries if (entry.get("host"), entry.get("directory")) == (own["host"], own["directory"])
    ]
    recipients = [str(key) for entry in same or entries for key in parse_list(entry.get("recipients"))]
    if not all(map(_RECIPIENT.fullmatch, recipients)):
        cause = "another host of the swarm has a recipient that is not a public key"
        raise Refused(
            "validate swarm_copies", cause, "Give the line that age-keygen -y prints, never the identity itself"
        )
    if not recipients:
        return destination
    return dataclasses.replace(
        destination, recipients=list(dict.fromkeys(recipients)), is_encrypted_by_controller=False
    )


def _destination(number: int, copy: t.Any, hosts: t.Container[str]) -> CopyDestination:
    def refused(cause: str, remedy: str) -> Refused:
        return Refused(f"validate destination {number + 1}", cause, remedy)

    given = parse_copy_entry(copy, f"validate destination {number + 1}")
    host = given.pop("host", "")
    directory = given.get("directory", "")
    become = None
    if given.pop("become", None) is not None:
        try:
            become = allows_become(copy) and host != "localhost"
        except TypeError:
            raise refused(f"become is {parse_copy_entry(copy)['become']!r}", "Set become to true or false") from None
    kind, known = ("directory", _OF_DIRECTORIES) if directory else ("restic repository", _OF_RESTIC)
    if not known.issuperset(given):
        raise refused(
            f"a {kind} has no {', '.join(sorted(given.keys() - known))}", "Remove the option, or correct its name"
        )
    if directory and not host:
        raise refused("no host is named", "Set host to a host of the inventory, or to localhost for the controller")
    if host not in hosts:
        raise refused(f"there is no host {host} in the inventory", "Set host to a host of the inventory")
    if directory and not directory.startswith(("/", "~")):
        raise refused(f"its directory is {directory!r}", "Set directory to an absolute path")
    keep_rules({name: given.get(name) for name in KEEP}, attempted=f"validate destination {number + 1}")
    recipients = list(map(str, parse_list(given.get("recipients"))))
    for place, recipient in enumerate(recipients, 1):
        if not _RECIPIENT.fullmatch(recipient):
            cause = f"recipient {place} is not a public key of age, ssh-ed25519 or ssh-rsa"
            raise refused(cause, "Give the line that age-keygen -y prints, never the identity itself")
    encrypts = is_encrypted(given, f"validate destination {number + 1}")
    if recipients and not encrypts:
        raise refused("it has recipients, but encrypt is false", "Remove one of them")
    if shares_password(given) and host != "localhost":
        cause = f"it has no password, and swarm_backup_password stays on the controller, so {host} cannot open it"
        raise refused(cause, "Remove host, so that the controller runs restic, or give the repository its own password")
    where = {"": "", "localhost": " on the controller"}.get(host, f" on {host}")
    target = directory or _repository(given, refused)
    return CopyDestination(
        place=number,
        host=host,
        recipients=recipients,
        target=f"{target}{where}",
        become=become,
        is_encrypted_by_controller=bool(directory) and encrypts and not recipients,
    )


def _repository(given: Json, refused: t.Callable[[str, str], Refused]) -> str:
    """Describe a restic repository. Raises Refused when it is not given."""
    if not location_keys(given):
        remedy = "Set one of repository, repository_file and RESTIC_REPOSITORY in environment"
        raise refused("its repository is not set", remedy)
    repository = given.get("repository", "")
    if without_credentials(repository) != repository:
        remedy = "Give the whole address in repository_file, or as RESTIC_REPOSITORY in environment"
        raise refused("its repository contains a password, which would appear in logs", remedy)
    of_file = f"of {given['repository_file']}" if "repository_file" in given else "of the environment"
    return f"restic repository {repository or of_file}"
