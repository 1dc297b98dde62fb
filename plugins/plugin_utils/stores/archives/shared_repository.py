# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Open the restic repositories for archives that have no password of their own, and use swarm_backup_password."""

import os
import typing as t

from ....module_utils.archive.places import PLACE_ARGUMENTS
from ....module_utils.encoding import Json
from ....module_utils.errors import Refused, SwarmError
from ....module_utils.parsing.destinations import shares_password
from ....module_utils.restic.restic_program import OPEN_TIMEOUT, READ_CONFIG, ResticProgram, environment_of
from ...framework.settings.backup_password import PASSWORD, former_passwords
from ...framework.settings.resolver import Settings
from ..points.access.password_change import change_plain_password
from ..points.access.repository import Repository
from .copies import local_path, parse_copy_entry, source_options
from .encryption import known_passwords


def reading_options(
    source: t.Any, settings: Settings, is_controller: bool, attempted: str = "use swarm_copies"
) -> Json:
    """Return the options of swarm_archive_fetch for a source, adding the backup password if it has none. Raises Refused."""
    options = source_options(source, attempted)
    entry = parse_copy_entry(source, attempted)
    passwords = known_passwords(settings) if shares_password(entry) else []
    if not passwords:
        return options
    _require_controller(is_controller and entry["host"] == "localhost", attempted)
    return {**options, "password": _opening_password(options, passwords)}


def move_repository(entry: Json, settings: Settings, *, check_mode: bool) -> bool:
    """Move a repository from a former password to the current one, and return whether it had one. Raises SwarmError."""
    if not former_passwords(settings):
        return False
    place: Json = {key: entry[key] for key in ("repository", "repository_file", "environment") if key in entry}
    if path := local_path(source_options(entry)):
        variables = {name: value for name, value in entry.get("environment", {}).items() if "REPOSITORY" not in name}
        place = {"repository": f"local:{path}", "environment": variables}
    place |= {key: entry[key] for key in ("password", "password_file") if key in entry}
    return change_plain_password(Repository.parse(place, "swarm_copies", settings), check_mode=check_mode)


def _require_controller(is_controller: bool, attempted: str) -> None:
    if not is_controller:
        cause = f"the repository has no password, and {PASSWORD} stays on the controller"
        remedy = (
            "Remove host and swarm_archive_on, so that the controller runs restic, or give the repository's password"
        )
        raise Refused(attempted, cause, remedy)


def _opening_password(options: Json, passwords: t.Sequence[str]) -> str:
    """Return the first password that restic does not reject, or else the current one. The next step reports any error."""
    for password in passwords if len(passwords) > 1 else ():
        try:
            ResticProgram(_environment(options, password), timeout=OPEN_TIMEOUT).run(READ_CONFIG)
        except SwarmError as error:
            if "wrong password" in getattr(error, "messages", ""):
                continue
        return password
    return passwords[0]


def _environment(options: Json, password: str) -> dict[str, str]:
    defaults = {name: argument.get("default") for name, argument in PLACE_ARGUMENTS.items()}
    params = {**defaults, **options, "password": password}
    if params["repository_file"]:
        params["repository_file"] = os.path.expanduser(params["repository_file"])
    return environment_of(params, os.environ)
