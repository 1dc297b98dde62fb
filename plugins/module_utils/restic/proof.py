# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Classify restic's errors by what they prove about a repository. No other file does (docs/development/architecture.md).

An error that matches nothing here proves nothing. The phrases are from the source of restic 0.14.0 to 0.19.1.
"""

from __future__ import annotations

import re

from ..errors import BadCopy, SwarmError

#: The exit status of restic 0.17 and newer if the backend has answered "not found" for the file `config`.
_NO_REPOSITORY_STATUS = 10
#: How each backend of restic words that answer (internal/backend/*, Stat).
_NOT_FOUND = "|".join(
    (
        r"stat .*config: no such file or directory",  # local
        r"Lstat[^:]*: file does not exist",  # sftp
        r"<config/\w*> does not exist",  # rest, rclone
        r"Stat: The specified (key|bucket) does not exist",  # s3
        r"Stat: b2_\w+: 404:",
        r"blob\.GetProperties: .*\b(StatusCode=404|RESPONSE 404)\b",  # azure
        r"service\.Objects\.Get: storage: object doesn't exist",  # gs
        r"conn\.Object: Object Not Found",  # swift
    )
)
_NO_CONFIG = re.compile(rf"unable to open config file: (?:{_NOT_FOUND})")
#: A blob has arrived in its full length, and is not what was stored. restic does not know the length of other files, so
#: their "invalid data returned" and "config or key ID is damaged" also follow a reply that was cut short.
_WRONG_BLOB = re.compile(
    r"(?<!is damaged: )(ciphertext verification failed|nonce is invalid)|decompressing blob"
    r"|wrong data returned|returned invalid hash"
)
#: restic check has read a pack whose hash differs from its name. That too may be a short reply.
_WRONG_PACK = re.compile(r"pack ID does not match|unexpected pack id", re.IGNORECASE)
#: restic check compares the index with a listing. After a failed listing it reports that no pack exists.
_UNLISTED_PACK = re.compile(r"pack ([0-9a-f]{64}): does not exist")
_RESIZED_PACK = re.compile(r"pack ([0-9a-f]{64}): unexpected file size")
_UNINDEXED_CONTENT = re.compile(r"(?:blob|id) ([0-9a-f]{8,64}) not found in (?:index|repository)")
#: The error with which restic ends if an index file does not match its name: that of 0.14, and that of later versions.
_REJECTED_INDEX = re.compile(
    r"Fatal: load <index/\w+>: invalid data returned|\((<|\\u003c)index/\S+\): invalid data returned\W*\Z"
)
#: The same anywhere in a message, and as restic check words it.
_INVALID_INDEX = re.compile(r"(<|\\u003c)index/\S+: invalid data returned")
#: restic has ended without its own lock, and the locks of others that it could not read (internal/restic/lock.go).
_NOT_LOCKED = re.compile(r"unable to create lock in backend|invalid lock file")
_UNREAD_LOCK = re.compile(r"[Ll]oad(?:Raw)?[( ](?:<|\\u003c)lock/(\w+)")
#: How the system and rclone (lib/file/preallocate.go) report a full disk.
NO_SPACE = re.compile(r"no space left on device|disk quota exceeded|too big for remaining disk space", re.IGNORECASE)
#: The words of strerror(3) and of the docker command for trouble that a command would meet with any copy.
_OF_THE_HOST = re.compile(
    rf"{NO_SPACE.pattern}|cannot allocate memory|out of memory|too many open files|exec format error"
    r"|cannot connect to the docker daemon|error during connect|error waiting for container",
    re.IGNORECASE,
)
#: docker run could not start the container, the shell could not run a command, or something has sent SIGKILL.
_NOT_RUN = (125, 126, 127, 137)


def says_no_repository(status: int, messages: str) -> bool:
    """Whether restic has ended because the storage answered that it has no repository."""
    return status == _NO_REPOSITORY_STATUS or bool(_NO_CONFIG.search(messages))


def rejects_index(messages: str) -> bool:
    """Whether restic has ended while it loaded the index. It has then neither read its input nor changed anything."""
    return bool(_REJECTED_INDEX.search(messages))


def unread_locks(messages: str) -> set[str]:
    """Return the lock files that restic could not read, if it has failed to take its own lock. It has then not read its input."""
    return set(_UNREAD_LOCK.findall(messages)) if _NOT_LOCKED.search(messages) else set()


def suspects_index(messages: str) -> bool:
    """Whether an index file has arrived with a wrong hash. It is corrupt, or the reply was cut short."""
    return bool(_INVALID_INDEX.search(messages))


def shows_damage(error: SwarmError) -> bool:
    """Whether an error alone proves that a copy is bad: it has a wrong hash, or its service's command has rejected it."""
    return isinstance(error, BadCopy) or bool(_WRONG_BLOB.search(getattr(error, "messages", "")))


def rejects_copy(error: SwarmError) -> bool:
    """Whether a restore or check command has run to its end, and has failed for no known fault of its host."""
    status = error.details.get("status", -1)
    has_ended = status >= 0 and status not in _NOT_RUN and not error.details.get("expired")
    return has_ended and not _OF_THE_HOST.search(error.cause)


def suspects_packs(messages: str) -> bool:
    """Whether restic check has found wrong hashes, so that the packs that it names are worth reading again."""
    return bool(_WRONG_BLOB.search(messages) or _WRONG_PACK.search(messages))


def unlisted_packs(messages: str) -> set[str]:
    """Return the packs that restic check reports as missing. Only a listing that succeeds without them proves their loss."""
    return set(_UNLISTED_PACK.findall(messages))


def resized_packs(messages: str) -> set[str]:
    """Return the packs that the storage lists with another size than the index has."""
    return set(_RESIZED_PACK.findall(messages))


def unindexed_content(messages: str) -> set[str]:
    """Return the IDs of content that no index file has. restic check does not get that far unless it has read them all."""
    return set(_UNINDEXED_CONTENT.findall(messages))
