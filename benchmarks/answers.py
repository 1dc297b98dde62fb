# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polls applications from outside while a recovery runs, and notes when each one answers."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from http.client import HTTPException
from pathlib import Path

from common import Host, Series

INTERVAL = 0.5
TIME_LIMIT = 900
#: Whether an application answers now.
Probe = Callable[[], bool]


@dataclass(frozen=True)
class Timing:
    """Seconds from the start of a command until its end, and until each application answered."""

    command: float
    answers: Mapping[str, float]

    def __str__(self) -> str:
        return ", ".join(f"{name} {seconds:.1f}" for name, seconds in {**self.answers, "end": self.command}.items())


def time_answers(command: Callable[[], object], probes: Mapping[str, Probe]) -> Timing:
    """Run the command while polling the applications.

    An application that answers is not polled further, because that takes CPU time from the recovery. It must answer
    again after the command has ended; otherwise the time until its next answer counts.
    """
    began = time.monotonic()

    def run() -> float:
        command()
        return time.monotonic() - began

    def poll(name: str) -> float:
        while not probes[name]():
            if running.done():
                running.result()  # raises its failure
            if time.monotonic() - began > TIME_LIMIT:
                raise TimeoutError(f"{name} has not answered in {TIME_LIMIT} s")
            time.sleep(INTERVAL)
        return time.monotonic() - began

    def watch(name: str) -> float:
        first_answer = poll(name)
        running.result()
        return first_answer if probes[name]() else poll(name)

    with ThreadPoolExecutor(1 + len(probes)) as pool:
        running = pool.submit(run)
        answers = dict(zip(probes, pool.map(watch, probes), strict=True))
    return Timing(running.result(), answers)


def may_be_asked(host: Host) -> bool:
    """Whether the engine of a host runs. A request to a stopped one would start it through its socket."""
    return Path(f"/proc/{host.pid}/root/run/docker.pid").exists()


def containers_of(service: str, host: Host) -> list[str]:
    """The IDs of the running containers of a service; none while the engine is down. It starts no process."""
    if not may_be_asked(host):
        return []
    try:
        status, containers = host.api("GET", "/containers/json", timeout=2)
    except OSError, HTTPException:
        return []
    if status != 200:
        return []
    return [each["Id"] for each in containers if each["Labels"].get("com.docker.swarm.service.name") == service]


def series_of(case: str, baseline: str, timings: Mapping[str, Sequence[Timing]]) -> list[Series]:
    """The times until the first application answers, until the last one does, and until the command ends."""
    moments: dict[str, Callable[[Timing], float]] = {
        "first answer": lambda timing: min(timing.answers.values()),
        "last answer": lambda timing: max(timing.answers.values()),
        "end": lambda timing: timing.command,
    }
    found = []
    for name, moment in moments.items():
        seconds = {subject: [moment(timing) for timing in rounds] for subject, rounds in timings.items()}
        found.append(Series(f"{case}, {name}", "s", baseline, seconds))
    return found
