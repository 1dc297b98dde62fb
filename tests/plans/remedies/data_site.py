# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""States of a simulated swarm with data, for the remedies of the playbooks that back it up."""

from __future__ import annotations

import contextlib
import dataclasses
import json
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from unittest import mock

from cases import RED, swarm_with_data
from simulated import data, info, workloads
from simulated_modules import MODULES
from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_verify import DataVerifyResult, TrialResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence
from remedies.user import Attempt, User


def with_data(user: User) -> Json:
    """Give the user a swarm with the services db and queue, and a repository. Return the services."""
    user.inventory = swarm_with_data(user)
    return user.world.swarms[RED]["applications"]


def add_secondary(user: User, **keys: object) -> None:
    place = f"local:{user.controller}/far"
    user.inventory["swarm_data_copies"] = [
        {"name": "far", "repository": place, "password": "x", "initialize": True, **keys}
    ]


def back_up(user: User, days_ago: float = 0, **options: object) -> Attempt:
    with mock.patch("time.time", return_value=time.time() - days_ago * 86400):
        return user.run("backup_data", **options)


def stored(user: User, part: str) -> dict[Path, Json]:
    """The snapshots of a restic repository such as far/points."""
    return {file: json.loads(file.read_text()) for file in user.controller.glob(f"{part}/*.json")}


def manifests(user: User, repository: str = "repository") -> list[Json]:
    """Oldest first."""
    snapshots = stored(user, f"{repository}/points").values()
    found = [json.loads(one["files"]["manifest.json"]) for one in snapshots if "quorate-swarm-point" in one["tags"]]
    return sorted(found, key=lambda manifest: manifest["id"])


def point_ids(user: User, repository: str = "repository") -> list[str]:
    return [manifest["id"] for manifest in manifests(user, repository)]


def newest_sources(user: User) -> set[str]:
    return {copy["source"] for copy in manifests(user)[-1]["copies"]}


@contextlib.contextmanager
def changed_service(name: str, change: Callable[[Json, list], None]) -> Iterator[None]:
    """Change the container spec and the tasks of a service, as every manager reports them."""
    real = data.applications_of

    def applications_of(call):
        services = real(call)
        for service, tasks in services:
            if service["Spec"]["Name"] == name:
                change(service["Spec"]["TaskTemplate"]["ContainerSpec"], tasks)
        return services

    with (
        mock.patch.object(data, "applications_of", applications_of),
        mock.patch.object(workloads, "applications_of", applications_of),
    ):
        yield


@contextlib.contextmanager
def changed_facts(host: str, **fields: object) -> Iterator[None]:
    """Replace fields of what a host reports about its data."""

    def data_facts(call):
        facts = data.data_facts(call)
        return dataclasses.replace(facts, **fields) if call.name == host else facts

    with mock.patch.object(info, "data_facts", data_facts):
        yield


@contextlib.contextmanager
def verifier(user: User, result: str = "checked", problem: str = "") -> Iterator[None]:
    """Simulate swarm_data_verify, with one result for every copy."""

    def swarm_data_verify(call):
        trials = [TrialResult(result, problem) for dummy in call.options["trials"]]
        return encode(DataVerifyResult(not problem, trials, []))

    def directory() -> str:
        return tempfile.mkdtemp(dir=user.world.folder)

    with (
        mock.patch.dict(MODULES, swarm_data_verify=swarm_data_verify),
        mock.patch.object(evidence, "create_temporary_directory", directory),
    ):
        yield
