# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse and validate the destinations in swarm_copies."""

from __future__ import annotations

import dataclasses
import re
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import without_credentials
from ansible_collections.quorate.swarm.plugins.module_utils.archive.retention import KEEP, keep_rules
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import OMIT_NONE
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Json, Play

#: What a copy can have, beside C(host) and C(become): for a directory, and for a restic repository.
_OF_DIRECTORIES = frozenset({"directory", "recipients", *KEEP})
_OF_RESTIC = frozenset(
    {"repository", "repository_file", "password", "password_file", "environment", "initialize", "timeout", *KEEP}
)
#: Options that name a place; a repository may be in the environment.
PLACES = frozenset({"directory", "repository", "repository_file", "environment"})
_RECIPIENT = re.compile(r"age1[0-9a-z]{58}|ssh-(ed25519|rsa) [A-Za-z0-9+/=]+( .*)?")


@dataclasses.dataclass(frozen=True)
class Destination:
    """A validated entry of swarm_copies, without its secrets."""

    place: int  #: its index in swarm_copies
    host: str  #: empty for the host that has the archive
    recipients: list[str]
    target: str  #: its description, for messages and metrics
    become: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: only if the entry sets it


def described(copy: t.Any) -> Json:
    """An entry of swarm_copies without what is not set. A path alone is a directory on the controller that keeps 14 archives."""
    if isinstance(copy, str):
        copy = {"host": "localhost", "directory": copy, "keep_last": 14}
    given = {name: value for name, value in copy.items() if value is not None and value not in ("", [], {})}
    if given.get("host") == "localhost":
        for name in given.keys() & {"directory", "repository_file", "password_file"}:
            if not str(given[name]).startswith(("/", "~")):  # others stay as typed: they are labels of metrics
                given[name] = parse_path(str(given[name]))
    return given


def allows_become(copy: t.Any) -> bool:
    """Whether an entry of swarm_copies allows privilege escalation on its host. Raises TypeError for no boolean."""
    return bool(boolean(described(copy).get("become", True)))


def place_options(copy: t.Any) -> Json:
    """The options of swarm_archive_copy for an entry of swarm_copies."""
    options = {name: value for name, value in described(copy).items() if name not in ("host", "become", "recipients")}
    if "environment" in options:
        options["environment"] = [f"{name}={value}" for name, value in options["environment"].items()]
    return options


def copy_plan(play: Play) -> list[Destination]:
    """Return the destinations in swarm_copies. Raises Refused if an entry is invalid."""
    hosts = ("", "localhost", *play.groups["all"])
    plan = [_destination(number, copy, hosts) for number, copy in enumerate(play.site.swarm_copies)]
    targets = [entry.target for entry in plan]
    for target in targets:
        if targets.count(target) > 1:
            raise Refused("validate swarm_copies", f"{target} is named twice", "List each destination once")
    return plan


def _destination(number: int, copy: t.Any, hosts: t.Container[str]) -> Destination:
    def refused(cause: str, remedy: str) -> Refused:
        return Refused(f"validate destination {number + 1}", cause, remedy)

    if not isinstance(copy, (str, dict)):
        raise refused("it is neither a path nor a dictionary", "Correct swarm_copies")
    given = described(copy)
    host, directory = given.pop("host", ""), str(given.get("directory", ""))
    become = None
    if given.pop("become", None) is not None:
        try:
            become = allows_become(copy) and host != "localhost"
        except TypeError:
            raise refused(f"become is {described(copy)['become']!r}", "Set become to true or false") from None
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
    where = {"": "", "localhost": " on the controller"}.get(host, f" on {host}")
    target = directory or _repository(given, refused)
    return Destination(place=number, host=host, recipients=recipients, target=f"{target}{where}", become=become)


def _repository(given: Json, refused: t.Callable[[str, str], Refused]) -> str:
    """Describe a restic repository. Raises Refused when it, or its password, is not given in exactly one way."""
    environment = given.get("environment", {})
    for what in ("repository", "password"):
        variable = f"RESTIC_{what.upper()}"
        ways = [name for name in (what, f"{what}_file") if name in given]
        ways += [name for name in environment if name in (variable, f"{variable}_FILE", f"{variable}_COMMAND")]
        if len(ways) != 1:
            how = f"set in more than one way: {', '.join(ways)}" if ways else "not set"
            raise refused(f"its {what} is {how}", f"Set one of {what}, {what}_file and {variable} in environment")
    repository = str(given.get("repository", ""))
    if without_credentials(repository) != repository:
        remedy = "Give the whole address in repository_file, or as RESTIC_REPOSITORY in environment"
        raise refused("its repository contains a password, which would appear in logs", remedy)
    of_file = f"of {given['repository_file']}" if "repository_file" in given else "of the environment"
    return f"restic repository {repository or of_file}"
