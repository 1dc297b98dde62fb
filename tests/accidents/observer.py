# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Uses the application from outside, and looks at the hosts for the oracle."""

from __future__ import annotations

import re
import secrets
import threading
import time
from collections.abc import Iterator, Set
from contextlib import closing, contextmanager, suppress
from http.client import HTTPConnection, HTTPException

from accidents import oracle
from accidents.stack import DIRECTORIES, Stack

from quorate_lab import Lab, LabError

_ANONYMOUS = re.compile(r"[0-9a-f]{64}")
#: Both databases and the uploads keep a record as plain text.
_FIND_RECORDS = (
    f"find /var/lib/docker/volumes {DIRECTORIES} -regextype egrep -regex '.*/volumes/{_ANONYMOUS.pattern}' -prune "
    f"-o -type f -print0 | LC_ALL=C xargs -0r grep -ahoE '{oracle.RECORD}'"
)


def ask(stack: Stack, query: str = "") -> str:
    """Return the application's answer, or an empty text."""
    connection = HTTPConnection(stack.app_host.address, stack.port, timeout=15)
    with suppress(OSError, HTTPException), closing(connection):
        connection.request("GET", f"/cgi-bin/api?{query}")
        return connection.getresponse().read().decode(errors="replace")
    return ""


def write(stack: Stack, count: int) -> frozenset[str]:
    """Send records, and return the rows and files that the application has acknowledged."""
    return oracle.records_in("".join(ask(stack, secrets.token_hex(8)) for dummy in range(count)))


def complaints(stack: Stack, records: Set[str], patience: float = 0) -> list[str]:
    """Return what is still wrong after *patience* seconds. An application that reads well must also write."""
    end = time.monotonic() + patience
    while True:
        found = oracle.complaints(ask(stack), stack.settings, records)
        if not found and len(write(stack, 1)) < 2:
            found = ["the application cannot store a record"]
        if not found or time.monotonic() >= end:
            return found
        time.sleep(1)


def belongings(stack: Stack) -> oracle.Belongings:
    objects, records, bystanders = set(), set(), {}
    for kind in ("service", "secret", "config"):
        for found in stack.manager.api("GET", f"/{kind}s")[1]:
            name = found["Spec"]["Name"]
            objects.add(f"{kind} {name}")
            if kind == "service" and not name.startswith(f"{stack.name}_"):
                bystanders[name] = found["Spec"]
    networks = stack.manager.api("GET", "/networks")[1]
    objects.update(f"network {network['Name']}" for network in networks if network["Scope"] == "swarm")
    for host in stack.lab.hosts.values():
        volumes = [path.parent.name for path in host.docker_directory.glob("volumes/*/_data")]
        objects.update(f"volume {name} on {host.name}" for name in volumes if not _ANONYMOUS.fullmatch(name))
        directories = (host.disk / DIRECTORIES[1:]).glob("*/[!.]*")
        objects.update(f"directory /{path.relative_to(host.disk)} on {host.name}" for path in directories)
        records |= oracle.records_in(host.run(_FIND_RECORDS, check=False).stdout)
    return oracle.Belongings(frozenset(objects), frozenset(records), bystanders)


@contextmanager
def watching_writers(lab: Lab) -> Iterator[set[str]]:
    """Yield a set that collects every second writer. Each host is asked four times a second."""
    found: set[str] = set()
    has_ended = threading.Event()

    def watch(name: str) -> None:
        while not has_ended.wait(0.25):
            with suppress(OSError, HTTPException, LabError):  # a remedy may restart the engine
                if not lab.hosts[name].disk.joinpath("run/docker.pid").exists():
                    continue  # the request would start a stopped engine
                status, containers = lab.hosts[name].api("GET", "/containers/json", timeout=3)
                found.update(oracle.second_writers(name, containers if status == 200 else ()))

    watchers = [threading.Thread(target=watch, args=(name,)) for name in lab.hosts]
    for watcher in watchers:
        watcher.start()
    try:
        yield found
    finally:
        has_ended.set()
        for watcher in watchers:
            watcher.join()
