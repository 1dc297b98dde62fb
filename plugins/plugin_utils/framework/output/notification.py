# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell people of a failed run, and of the next success, through Apprise. The URLs are secrets, so no error quotes them."""

import contextlib
import dataclasses
import hashlib
import importlib.util
import logging
import os
import re
import socket
import typing as t
from pathlib import Path

from ....module_utils import say
from ....module_utils.errors import Refused, SwarmError
from ....module_utils.listing import abridged
from ..settings.heartbeat_urls import NOTIFY_VARIABLE
from .excerpt import excerpt

#: Lines of a message, with its title.
MOST_LINES = 10
#: Seconds for one service, with its retries.
TIMEOUT = 30
_LINE_LENGTH = 600
#: What makes a chat notify everybody, or is its markup for people and channels.
_MENTION = re.compile(r"@(?=(everyone|here|channel|all|room)\b)|<(?=[@!#])")
_ZERO_WIDTH_SPACE = "\N{ZERO WIDTH SPACE}"


@dataclasses.dataclass(frozen=True)
class Notification:
    title: str
    lines: list[str]
    is_failure: bool = False

    @classmethod
    def of_failure(cls, operation: str, managers: t.Sequence[str], failures: t.Iterable[str]) -> Notification:
        """Describe a failed run. Each failure ends with its remedy."""
        lines = [_shortened(line) for failure in failures for line in failure.splitlines() if line.strip()]
        room = MOST_LINES - 2
        if len(lines) > room:
            lines[room - 1 :] = [f"{len(lines) - room + 1} more lines are in the output of the run."]
        return cls(f"{operation} FAILED for the swarm of {abridged(managers)}", lines, is_failure=True)

    @classmethod
    def of_recovery(cls, operation: str, managers: t.Sequence[str]) -> Notification:
        return cls(f"{operation} succeeded again for the swarm of {abridged(managers)}", ["Nothing is left to do."])

    @classmethod
    def of_trial(cls, operation: str, managers: t.Sequence[str]) -> Notification:
        title = f"Test alert: {operation} succeeded for the swarm of {abridged(managers)}"
        return cls(title, ["From now on, a message comes only when a run fails, and when it next succeeds."])


def _shortened(line: str) -> str:
    """Shorten a line in the middle, because its remedy is at the end."""
    text = excerpt(line, len(line) * 4)
    half = _LINE_LENGTH // 2
    return text if len(text) <= _LINE_LENGTH else f"{text[:half]} ... {text[-half:]}"


def _as_text(text: str) -> str:
    return _MENTION.sub(rf"\g<0>{_ZERO_WIDTH_SPACE}", text)


class Recipient:
    """The service at one URL. Raises Refused if Apprise is missing, or does not accept the URL."""

    def __init__(self, url: str, number: int) -> None:
        attempted = f"use entry {number} of {NOTIFY_VARIABLE}"
        if not importlib.util.find_spec("apprise"):
            cause = "Apprise is not installed on the controller for Ansible's Python interpreter"
            raise Refused(attempted, cause, t"Install it there: {say.command('pip install apprise')}")
        import apprise  # only a run that sends pays for this import

        logging.getLogger(
            "apprise"
        ).propagate = False  # its messages quote parts of the URL, and would reach Ansible's log
        self._apprise = apprise.Apprise(asset=apprise.AppriseAsset(async_mode=False))
        if not self._apprise.add([url]) or len(self._apprise) != 1:
            remedy = (
                "Correct it, and try it with the command apprise. Write the special characters of a password with %"
            )
            raise Refused(attempted, "Apprise does not accept it as the URL of one service", remedy)
        service = self._apprise[0]
        if service.overflow_mode == apprise.OverflowMode.UPSTREAM:  # the service would refuse a long message
            service.overflow_mode = apprise.OverflowMode.SPLIT
        self._name = f"entry {number} of {NOTIFY_VARIABLE} ({service.service_name})"

    def send(self, notification: Notification) -> None:
        """Raises SwarmError unless the service has accepted the message."""
        lines = [*notification.lines, f"Sent by quorate.swarm on {socket.gethostname()}."]
        is_sent = self._apprise.notify(
            title=_as_text(excerpt(notification.title)),
            body=_as_text("\n".join(lines)),
            body_format="text",
            notify_type="failure" if notification.is_failure else "success",
            timeout=TIMEOUT,
        )
        if not is_sent:
            remedy = "Check that the controller can reach it, and try its URL with the command apprise -vv"
            raise SwarmError(
                f"notify {self._name}", "the service cannot be reached, or has refused the message", remedy
            )


def notify(urls: t.Iterable[str], notification: Notification) -> list[str]:
    """Send a notification to each service, and return the problems."""
    problems = []
    for number, url in enumerate(urls, 1):
        try:
            Recipient(url, number).send(notification)
        except SwarmError as error:
            problems.append(str(error))
    return problems


class FailureMarks:
    """Remembers on the controller for which hosts an operation has failed, as one empty file for each.

    A controller that keeps no files, like that of AWX, therefore reports only failures.
    """

    def __init__(self, operation: str, inventories: t.Iterable[str]) -> None:
        state = os.environ.get("XDG_STATE_HOME") or os.path.expanduser("~/.local/state")
        self._directory = Path(state, "quorate-swarm", "failed-1")
        self._subject = [operation, *inventories]

    def has_any(self, hosts: t.Iterable[str]) -> bool:
        return any(os.path.exists(self._file_of(host)) for host in hosts)

    def add(self, hosts: t.Iterable[str]) -> None:
        with contextlib.suppress(OSError):  # the next success is then not reported
            self._directory.mkdir(mode=0o700, parents=True, exist_ok=True)
            for host in hosts:
                self._file_of(host).touch()

    def remove(self, hosts: t.Iterable[str]) -> None:
        for host in hosts:
            with contextlib.suppress(OSError):
                self._file_of(host).unlink()

    def _file_of(self, host: str) -> Path:
        return self._directory / hashlib.sha256(os.fsencode("\0".join([*self._subject, host]))).hexdigest()[:32]
