# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send a heartbeat to a monitor. The URL is a secret, so no error quotes it, or anything that the monitor answers.

There are two conventions. Healthchecks reads the outcome from the end of the path, and the message from the body.
Uptime Kuma reads both from the query, and before version 2 accepts only GET.
Any other monitor needs a failure URL, to which nothing is added.
"""

import dataclasses
import enum
import http.client
import re
import ssl
import time
from urllib.error import HTTPError, URLError
from urllib.parse import SplitResult, parse_qsl, unquote, urlencode, urlsplit
from urllib.request import getproxies_environment

from ansible.module_utils import urls

from ....module_utils.errors import Refused, SwarmError
from ....module_utils.parsing.text import unquoted
from ..settings.heartbeat_urls import FAILURE_VARIABLE, VARIABLE, MonitorUrls
from .excerpt import excerpt

TIMEOUT = 10  #: seconds for one attempt
RETRY_DELAYS = (1, 4)  #: seconds before each further attempt
_MESSAGE_LENGTH = 300
_ANSWER_LENGTH = 4096
_ATTEMPTED = "send the heartbeat"


class Signal(enum.Enum):
    """The kind of heartbeat. The value is appended to the path of the URL."""

    SUCCESS = ""
    FAILURE = "/fail"
    LOG = "/log"  #: changes neither the monitor's state nor its deadline


class HeartbeatRejected(SwarmError):
    """The monitor has not recorded the heartbeat, and would not on another attempt."""


class MonitorUnavailable(SwarmError):
    """The monitor is temporarily unavailable, so a retry may succeed."""


@dataclasses.dataclass(frozen=True, repr=False)
class Monitor:
    """The receiver at one URL."""

    url: SplitResult
    variable: str = VARIABLE  #: the setting that has the URL

    @classmethod
    def parse(cls, value: object, variable: str = VARIABLE) -> Monitor:
        """Parse the URL of a monitor. Raises Refused."""
        text = unquoted(value)
        try:
            url = urlsplit(text)
            is_valid = url.scheme in ("http", "https") and bool(url.hostname) and url.port != 0
        except ValueError:
            is_valid = False
        if not is_valid or not re.fullmatch(r"[!-~]+", text):
            cause = "it is not an http or https URL in ASCII and without spaces"
            raise Refused(f"use {variable}", cause, "Set it to the URL that the monitor shows")
        return cls(url, variable)

    def send(self, signal: Signal, message: str) -> None:
        """Send a heartbeat.

        Raises HeartbeatRejected or MonitorUnavailable. Log signals are not sent to query-style monitors, which have no
        log.
        """
        if signal is Signal.LOG and self._reads_query:
            return
        address, body = self._request(signal, excerpt(message, _MESSAGE_LENGTH))
        for delay in RETRY_DELAYS:
            try:
                self._attempt(address, body)
                return
            except MonitorUnavailable:
                time.sleep(delay)
        self._attempt(address, body)

    @property
    def _reads_query(self) -> bool:
        return "/api/push/" in self.url.path or "status" in dict(parse_qsl(self.url.query))

    def _request(self, signal: Signal, message: str) -> tuple[str, bytes | None]:
        """Return the address, and the body if it is a POST."""
        url = self.url._replace(netloc=self.url.netloc.rpartition("@")[2], fragment="")
        if self.variable == FAILURE_VARIABLE:
            return url.geturl(), None if self._reads_query else message.encode(errors="replace")
        if self._reads_query:
            outcome = {"status": "up" if signal is Signal.SUCCESS else "down", "msg": message}
            query = {**dict(parse_qsl(url.query, keep_blank_values=True)), **outcome}
            return url._replace(query=urlencode(query, errors="replace")).geturl(), None
        if signal is not Signal.SUCCESS:
            url = url._replace(path=url.path.rstrip("/") + signal.value)
        return url.geturl(), message.encode(errors="replace")

    def _attempt(self, address: str, body: bytes | None) -> None:
        try:
            with urls.open_url(
                address,
                data=body,
                headers={"Content-Type": "text/plain; charset=utf-8", "Cache-Control": "no-cache"},
                http_agent="quorate.swarm",
                url_username=unquote(self.url.username or ""),
                url_password=unquote(self.url.password or ""),
                force_basic_auth=True,
                use_netrc=False,
                use_proxy=bool(getproxies_environment()),  # asking macOS for its proxies crashes a forked worker
                follow_redirects="none",  # the new address may lack the part that reports a failure
                timeout=TIMEOUT,
            ) as response:
                answer = response.read(_ANSWER_LENGTH)
        except HTTPError as error:
            error.close()
            kind = MonitorUnavailable if error.code == 429 or error.code >= 500 else HeartbeatRejected
            status = f"{error.code} {http.client.responses.get(error.code, '')}".strip()
            raise self._error(kind, f"the monitor answered HTTP {status}") from None
        except (OSError, ValueError, http.client.HTTPException, urls.ConnectionError) as error:
            raise self._error(MonitorUnavailable, _connection_problem(error)) from None
        self._require_recorded(answer.decode(errors="replace").strip().lower())

    def _require_recorded(self, answer: str) -> None:
        """Verify that the monitor has recorded the heartbeat.

        Status 200 is no proof: healthchecks.io gives it for an unknown check, and Uptime Kuma for an unknown path.
        """
        if answer == "ok (rate limited)":
            raise MonitorUnavailable(_ATTEMPTED, "the monitor's rate limit is exceeded", "Send fewer heartbeats to it")
        if answer == "ok (not found)" or re.search(r'"ok"\s*:\s*false', answer):
            raise self._error(HeartbeatRejected, "the monitor has no active check with this URL")
        if answer.startswith(("<!doctype html", "<html")):
            raise self._error(HeartbeatRejected, "the answer is a web page, such as a login form")

    def _error(self, kind: type[SwarmError], cause: str) -> SwarmError:
        if kind is MonitorUnavailable:
            return kind(_ATTEMPTED, cause, f"Check {self.variable}, and that the controller can reach the monitor")
        return kind(_ATTEMPTED, cause, f"Set {self.variable} to the URL that the monitor shows")


def monitor_for(urls: MonitorUrls, signal: Signal) -> Monitor | None:
    """Return the receiver of a signal, if there is one. Raises Refused.

    A monitor with a failure URL follows neither convention, and might take a log signal for a success.
    """
    if urls.failure and signal is not Signal.SUCCESS:
        return Monitor.parse(urls.failure, FAILURE_VARIABLE) if signal is Signal.FAILURE else None
    return Monitor.parse(urls.heartbeat) if urls.heartbeat else None


def _connection_problem(error: Exception) -> str:
    """Return the operating system's message for an error. The exception's own text may contain the URL."""
    cause = error.reason if isinstance(error, URLError) else error
    if isinstance(cause, TimeoutError):
        return f"no answer within {TIMEOUT} s"
    if isinstance(cause, ssl.SSLError):
        return f"TLS failed with {cause.reason}"
    if isinstance(cause, OSError) and cause.strerror:
        return cause.strerror
    return "there was no valid HTTP response"
