# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether a run sends a heartbeat or notifications, and to which URLs."""

import dataclasses
import typing as t

from ansible.errors import AnsibleError

from ....module_utils.errors import Refused
from ....module_utils.parsing.text import unquoted
from ..runtime import ansible_internals
from .resolver import Settings

VARIABLE = "swarm_heartbeat_url"
FAILURE_VARIABLE = "swarm_heartbeat_failure_url"
NOTIFY_VARIABLE = "swarm_notify_urls"
VARIABLES = (VARIABLE, FAILURE_VARIABLE, NOTIFY_VARIABLE)
#: With this variable in its environment, a run also notifies of a success, and fails if a report does not arrive.
TEST_ALERT = "QUORATE_SWARM_TEST_ALERT"
UNREADABLE = Refused(
    f"read {VARIABLE}, {FAILURE_VARIABLE} or {NOTIFY_VARIABLE}",
    "its template is invalid or uses an undefined variable, or it cannot be decrypted",
    "Correct it, or give the vault password",
)


@dataclasses.dataclass(frozen=True, repr=False, order=True)
class MonitorUrls:
    """The addresses of one monitor. One of them may be empty."""

    heartbeat: str
    failure: str


@dataclasses.dataclass(frozen=True, repr=False)
class HeartbeatUrls:
    urls: dict[MonitorUrls, list[str]]  #: each with the hosts that have it
    are_shared: bool  #: whether the inventory sets them, so that other jobs report to them too
    is_complete: bool  #: False if the value of a host cannot be read


def is_wanted(settings: Settings) -> bool:
    """Whether the running role reports to a monitor or to people. It renders and decrypts nothing, and so cannot fail the run."""
    is_part_of_another_role = len(set(settings.roles)) > 1
    if is_part_of_another_role or settings.variables.get("ansible_check_mode"):
        return False
    scopes = [settings.variables, *host_variables(settings).values()]
    return any(name in known for known in scopes for name in VARIABLES)


def host_variables(settings: Settings) -> dict[str, t.Mapping[str, t.Any]]:
    """Return the variables of each host of the play, not rendered."""
    hosts = settings.variables["ansible_play_hosts_all"]
    return {host: ansible_internals.raw_host_variables(settings.variables, host) for host in hosts}


def urls_of(settings: Settings) -> HeartbeatUrls:
    """Return the heartbeat and failure URLs of the play's hosts, grouped by monitor."""
    variables = settings.variables
    of_hosts = {}
    are_shared = VARIABLE not in settings.extra_vars
    is_complete = True
    for host, inventory in host_variables(settings).items():
        try:
            own = settings.for_host(host)
            of_hosts[host] = MonitorUrls(unquoted(own.get(VARIABLE)), unquoted(own.get(FAILURE_VARIABLE, "")))
            if host == variables["inventory_hostname"] and variables.get(VARIABLE, "") != inventory.get(VARIABLE, ""):
                are_shared = False
        except AnsibleError:  # its text quotes the value
            is_complete = False
    return HeartbeatUrls(_hosts_by_monitor(of_hosts), are_shared, is_complete)


def notify_urls(settings: Settings) -> tuple[str, ...]:
    """Return a host's Apprise URLs, from a list or from text. A URL may contain commas, but no spaces. Raises AnsibleError."""
    value = settings.get(NOTIFY_VARIABLE)
    entries = value if isinstance(value, list) else [value]
    return tuple(unquoted(word) for entry in entries if entry for word in str(entry).split())


def notified_hosts(settings: Settings) -> tuple[dict[tuple[str, ...], list[str]], bool]:
    """Group the play's hosts by their Apprise URLs. Also returns whether the value of every host could be read."""
    hosts: dict[tuple[str, ...], list[str]] = {}
    is_complete = True
    for host in host_variables(settings):
        try:
            if urls := notify_urls(settings.for_host(host)):
                hosts.setdefault(urls, []).append(host)
        except AnsibleError:  # its text quotes the value
            is_complete = False
    return hosts, is_complete


def _hosts_by_monitor(of_hosts: dict[str, MonitorUrls]) -> dict[MonitorUrls, list[str]]:
    """Group the hosts by their monitor's URLs. A host with only a part of another's URLs, as a worker may have, joins that host."""
    complete = [urls for urls in of_hosts.values() if urls.heartbeat and urls.failure]
    hosts: dict[MonitorUrls, list[str]] = {}
    for host, own in of_hosts.items():
        if own.heartbeat or own.failure:
            matching = (
                urls for urls in complete if own.heartbeat in ("", urls.heartbeat) and own.failure in ("", urls.failure)
            )
            hosts.setdefault(next(matching, own), []).append(host)
    return hosts
