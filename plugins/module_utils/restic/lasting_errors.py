# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognize in restic's messages the errors that its retries cannot overcome, so that nobody waits for them."""

from __future__ import annotations

import contextlib
import os
import pwd
import re
import typing as t
from pathlib import Path

from .. import say

#: A failed request, which restic repeats for up to a quarter of an hour (cmd/restic/global.go).
_RETRY = re.compile(r"(\w+\(.*\)) returned error, retrying after \S+: (.*)")
#: The same for a local file; newer versions say "failed" instead. restic can do without a removal or the lock of another.
_DENIED_FILE = re.compile(
    r"\b(?!Load\(<lock/)(?:Load|List|Stat|Save)\(.*\) (?:returned error, retrying after \S+|failed): "
    r"(?:\w+: )?\w+ (/.*): permission denied"
)
#: Answers of S3 to a wrong key or bucket. Since 0.18, restic retries even these for minutes.
_REJECTION = re.compile(
    "Access Denied|Access Key Id you provided does not exist|signature we calculated does not match"
    "|specified bucket does not exist"
)
#: How often a request must have failed to explain a time-out.
_RECURRING = 3
#: How often the storage must have rejected the credentials. A new key can take some seconds to become valid.
_FINAL = 5
_CHECK_ACCESS = "Check the address, that the bucket exists, and the credentials"


class LastingError(t.NamedTuple):
    explanation: str  #: begins the cause
    quotation: str  #: restic's words, which end the cause, and may have secrets
    remedy: str


def denied_file(messages: str, directories: t.Sequence[str]) -> LastingError | None:
    """Explain restic's "permission denied" by the file's owner; None without that error. `directories` are the local repository's."""
    denied = _DENIED_FILE.search(messages)
    if not denied:
        return None
    path = Path(denied[1])
    user = _user_name(os.geteuid())
    # A new file does not exist yet, and a closed directory hides its content.
    visible = next(candidate for candidate in (path, *path.parents) if os.path.exists(candidate))
    owner = _user_name(visible.stat().st_uid)
    is_inside = any(f"{visible}/".startswith(f"{os.path.normpath(directory)}/") for directory in directories)
    if owner == user or not is_inside:
        return LastingError("", f"{path}: permission denied", "Correct the owner and the mode of that path")
    # The shell comment keeps the rest of a message out of the pasted command.
    command = say.command("sudo chown -R {} {} # on the same host", user, say.words(directories))
    remedy = say.text("Run all backups as one user. If that is {}, take the files back: {}", user, command)
    return LastingError(f"permission denied: {visible} belongs to {owner}, and restic runs as {user}", "", remedy)


def rejected_access(messages: str) -> LastingError | None:
    """Explain why a repository does not open, if its storage keeps rejecting the request."""
    request, errors = _last_retries(messages)
    if "<config/" in request and len(errors) >= _FINAL and all(map(_REJECTION.search, errors[-_FINAL:])):
        return recurring_error(messages)
    return None


def recurring_error(messages: str) -> LastingError | None:
    """Explain a time-out by the request that restic was still retrying, if there is one."""
    request, errors = _last_retries(messages)
    is_opening = "<config/" in request
    if not is_opening and len(errors) < _RECURRING:
        return None
    remedy = _CHECK_ACCESS if is_opening else "Correct that error of the storage, and run again"
    return LastingError("restic kept retrying this error: ", errors[-1], remedy)


def _last_retries(messages: str) -> tuple[str, list[str]]:
    """Return the request that has failed last, and its errors since restic last reported a success."""
    unresolved = messages.rpartition("operation successful after")[2]
    retries = [(request, error) for request, error in _RETRY.findall(unresolved) if "context canceled" not in error]
    last = retries[-1][0] if retries else ""
    return last, [error for request, error in retries if request == last]


def _user_name(uid: int) -> str:
    with contextlib.suppress(KeyError):
        return pwd.getpwuid(uid).pw_name
    return str(uid)
