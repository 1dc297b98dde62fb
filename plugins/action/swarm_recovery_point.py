# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores and reads recovery points on the controller; documented as the module of the same name."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.archive.restic_program import RepositoryInUse
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.data import evidence, points
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.catalog import Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.results import ChosenPoint, StoredPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.verification_record import VerificationRecord
from ansible_collections.quorate.swarm.plugins.plugin_utils.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.presentation import printable
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.staging import stage

Json = t.Dict[str, t.Any]

ARGUMENTS: Json = {
    "step": {"type": "str", "required": True, "choices": ["prepare", "store", "read", "read_each", "record", "status"]},
    "records": {"type": "list", "elements": "dict", "default": []},
    "manifest": {"type": "dict"},
    "archive": {"type": "str", "default": ""},
    "cluster_ids": {"type": "list", "elements": "str", "default": []},
    "with_archive": {"type": "bool", "default": False},
}


class ActionModule(ActionBase):
    """Uses swarm_data_repository as the host of the task has it."""

    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(ARGUMENTS, required_if=[("step", "store", ["manifest"])])
        settings = Settings.of(self, task_vars)
        try:
            catalog = Catalog(Repository.parse(settings.get("swarm_data_repository")))
            if args["step"] == "prepare":
                return {**result, "changed": catalog.prepare(check_mode=self._task.check_mode)}
            if args["step"] == "read":
                return {**result, **encode(_read(catalog, args, settings))}
            if args["step"] == "read_each":
                named, wanted = settings.get("swarm_archive_cluster_id"), settings.get("swarm_recovery_point")
                cluster_ids = [named] if named else args["cluster_ids"]
                return {**result, **encode(evidence.read_each(catalog, wanted or "latest", cluster_ids))}
            if args["step"] == "record":
                records = [decode(VerificationRecord, each, "records") for each in args["records"]]
                recorded = evidence.record(catalog, records, check_mode=self._task.check_mode)
                for problem in recorded.problems:
                    self._display.warning(printable(problem))
                return {**result, **encode(recorded)}
            if args["step"] == "status":
                return {**result, **encode(evidence.status(catalog, args["cluster_ids"]))}
            point = decode(Point, args["manifest"], "manifest")
            stored = StoredPoint(point, []) if self._task.check_mode else _store(catalog, point, args["archive"])
            return {**result, **encode(stored)}
        except SwarmError as error:
            return {**result, **failure(error)}
        except OSError as error:
            remedy = "Check the path, its permissions and the free space on the controller"
            return {**result, **failure(SwarmError("use swarm_data_repository", str(error), remedy))}


def _store(catalog: Catalog, point: Point, archive: str) -> StoredPoint:
    point = catalog.store(point, Path(archive) if archive else None, Path(stage()))
    try:
        return StoredPoint(point, catalog.apply_retention(point))
    except SwarmError as error:
        return StoredPoint(point, [], str(error), isinstance(error, RepositoryInUse))


def _read(catalog: Catalog, args: Json, settings: Settings) -> ChosenPoint:
    listed, named = catalog.listed(), settings.get("swarm_archive_cluster_id")
    chosen = points.choose(
        listed, settings.get("swarm_recovery_point") or "latest", [named] if named else args["cluster_ids"]
    )
    point, own = catalog.read(chosen), [each for each in listed if each.cluster_id == chosen.cluster_id]
    if not args["with_archive"]:
        return ChosenPoint(point, own)
    if point.archive is None:
        remedy = f"Set swarm_recovery_point to another one of: {points.listing(own)}"
        raise Refused(f"use recovery point {point.id}", "it is incomplete, and has no raft archive", remedy)
    return ChosenPoint(point, own, str(catalog.extract_archive(chosen, point.archive, Path(stage()))))
