# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse where backups are kept: a directory or a restic repository.

swarm_copies, swarm_archive_restic, swarm_data_repository and the options of modules are all read here. Their users add
their own defaults, and decide on which host a file is read. No error repeats a value, because it may contain a password.
"""

from __future__ import annotations

import re
import typing as t

from ansible.module_utils.parsing.convert_bool import boolean

from .. import say
from ..errors import Refused
from .lists import parse_list
from .paths import BACKEND
from .text import trimmed, unquoted

#: The keys that name a destination.
LOCATIONS = ("directory", "repository", "repository_file")
#: The keys that give the nodes their own access to a backend.
NODE_KEYS = ("node_repository", "node_environment")
#: The retention of a destination that is only a path, and of the archives on a manager.
DEFAULT_RETENTION = {"keep_last": 14, "keep_daily": 14, "keep_weekly": 8, "keep_monthly": 12}
_CREDENTIALS = re.compile(r"(\w[\w+.-]*://[^/\s:]*):[^/\s]+@")
#: What -e makes of a dictionary or of quotes that were typed wrongly.
_FRAGMENT = re.compile(r"""[{"'`\u2018-\u201f]|(host|directory|repository|password)(_file)?=""")
_SWITCHES = ("true", "false", "yes", "no", "on", "off", "none", "null")


def without_credentials(text: str) -> str:
    """Mask the password in every address of the form `https://user:password@host`."""
    return _CREDENTIALS.sub(r"\1:***@", text)


def public_address(address: str) -> str:
    """Return the address of a repository for reports. Besides a password, a query or an inline remote of rclone may be secret."""
    if address.startswith(("rclone:", "rest:")):
        # A login may be a token alone, or have characters that should have been escaped.
        without_login = re.sub(r"(://(?:[^/:]*:)?).*@", r"\1***@", address)
        return re.sub(r"=.*", "=***", without_login)
    return without_credentials(address)


def parse_destination(value: object, attempted: str, *, host_of_path: str = "") -> dict[str, t.Any]:
    """Parse and validate a backup destination, and return the keys that are set. Keys that are unknown here are passed on.

    Args:
        value: A dictionary, its JSON, or a path, which is a directory with the default retention.
        attempted: For errors.
        host_of_path: The key host of a destination that is only a path.

    Raises:
        Refused: A value is invalid, or the location or the password is given in several ways.
    """
    given = _as_dictionary(value, attempted, host_of_path)
    for name in given.keys() & {"environment", "node_environment"}:
        given[name] = _environment(given[name], name, attempted)
    for what, ways in (("location", location_keys(given)), ("password", password_keys(given))):
        if len(ways) > 1:
            raise Refused(attempted, f"its {what} is set in more than one way: {', '.join(ways)}", "Keep one of them")
    for name in given.keys() & {"host", "repository_file", "password_file"}:
        given[name] = unquoted(given[name])
    if "directory" in given:
        given["directory"] = parse_directory(given["directory"], attempted)
    for name in given.keys() & {"repository", "node_repository"}:
        given[name] = parse_repository(given[name], attempted)
    if "initialize" in given:
        given["initialize"] = _initialize(given["initialize"], attempted)
    for key in given.keys() & {"timeout", "stall_timeout"}:
        given[key] = _timeout(key, given[key], attempted)
    return given


def location_keys(given: t.Mapping[str, t.Any]) -> list[str]:
    """Return the keys and environment variables with which a destination says where it is."""
    variables = [name for name in given.get("environment", ()) if re.fullmatch("RESTIC_REPOSITORY(_FILE)?", name)]
    return [name for name in LOCATIONS if name in given] + variables


def password_keys(given: t.Mapping[str, t.Any]) -> list[str]:
    """Return the keys and environment variables with which a destination gives its password."""
    variables = [
        name for name in given.get("environment", ()) if re.fullmatch("RESTIC_PASSWORD(_FILE|_COMMAND)?", name)
    ]
    return [name for name in ("password", "password_file") if name in given] + variables


def shares_password(given: t.Mapping[str, t.Any]) -> bool:
    """Whether a destination is a restic repository without a password of its own."""
    return bool(location_keys(given)) and "directory" not in given and not password_keys(given)


def is_address(value: object) -> bool:
    """Whether a value has the form of a URL, of HOST:PATH, of a backend of restic or of a path of Windows."""
    text = unquoted(value)
    return ":" in text.partition("/")[0] or text.startswith("\\\\")


def directory_problem(value: object) -> str:
    """Say why a value cannot be meant as the path of a directory; empty if it can."""
    text = unquoted(value)
    if not text:
        return "is empty"
    if is_address(text):
        return "looks like an address"
    if _FRAGMENT.match(text):
        return "looks like a part of a dictionary, or has an unmatched quote"
    if text.lower() in _SWITCHES:
        return "is a boolean or null, not a path"
    return ""


def parse_directory(value: object, attempted: str) -> str:
    """Return the path of a directory, which may still be relative. Raises Refused for any other value."""
    if problem := directory_problem(value):
        remedy = "Give a path that begins with /, ~/ or ./, or a dictionary for another host or a restic repository"
        raise Refused(attempted, f"its directory {problem}", remedy)
    return unquoted(value)


def parse_repository(value: object, attempted: str) -> str:
    """Return a restic repository: the address of a backend, or an absolute path. Raises Refused.

    restic takes everything else for a relative path, also a host name and a bucket without `s3:`.
    """
    text = unquoted(value)
    if backend := BACKEND.match(text):
        text = backend[0].lower() + text[backend.end() :]
    if text.startswith(("/", "local:/")) or (backend and not text.startswith("local:")):
        return text
    cause = "its repository is not the address of a backend, nor an absolute path"
    raise Refused(attempted, cause, "Give an address such as s3:HOST/BUCKET or sftp:USER@HOST:/PATH")


def _as_dictionary(value: object, attempted: str, host_of_path: str) -> dict[str, t.Any]:
    if isinstance(value, str) and unquoted(value).startswith("{"):  # from -e or an INI inventory
        value = next(iter(parse_list(unquoted(value))), value)
        if not isinstance(value, t.Mapping):
            remedy = "Quote its keys and values, as in " + say.literal("""-e '{"VARIABLE": {"KEY": "VALUE"}}'""")
            raise Refused(attempted, "it begins like a dictionary, but is not valid JSON", remedy)
    if isinstance(value, t.Mapping):
        _require_access_for_nodes(value, attempted)
        return {
            str(name): setting for name, setting in value.items() if setting is not None and setting not in ("", [], {})
        }
    if isinstance(value, (list, int, float)):
        raise Refused(attempted, "it is neither a path nor a dictionary", "Give one directory or repository")
    text = unquoted(value)
    if not text:
        return {}
    if BACKEND.match(text):
        cause = "it is the address of a restic repository, but has no password"
        raise Refused(attempted, cause, "Give a dictionary with repository and password")
    return {**({"host": host_of_path} if host_of_path else {}), "directory": text, **DEFAULT_RETENTION}


def _require_access_for_nodes(value: t.Mapping[str, t.Any], attempted: str) -> None:
    """Refuse an empty node-specific setting.

    Treating it as unset, like other keys, would give the nodes the controller's credentials.
    """
    named = [name for name in NODE_KEYS if name in value]
    if named and not any(value[name] for name in named):
        raise Refused(attempted, f"its {named[0]} is empty", "Set it, or remove that key")


def _environment(value: object, key: str, attempted: str) -> dict[str, str]:
    if not isinstance(value, t.Mapping):
        raise Refused(attempted, f"its {key} is not a dictionary", "Give each variable as NAME: value")
    variables = {str(name): str(text) for name, text in value.items()}
    if "RESTIC_REPOSITORY" in variables:
        variables["RESTIC_REPOSITORY"] = parse_repository(variables["RESTIC_REPOSITORY"], attempted)
    return variables


def _initialize(value: object, attempted: str) -> bool:
    try:
        return bool(boolean(trimmed(value) if isinstance(value, str) else value))
    except TypeError:
        raise Refused(attempted, "initialize is no boolean", "Set it to true or false") from None


def _timeout(key: str, value: object, attempted: str) -> int:
    try:
        seconds = int(float(unquoted(value)))
    except (ValueError, OverflowError):
        seconds = 0
    if seconds < 1:
        raise Refused(attempted, f"{key} is no number above 0", "Set it to the seconds that a restic command may take")
    return seconds
