# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores and reads recovery points on the controller; documented as the module of the same name."""

from __future__ import annotations

import dataclasses
import functools
import typing as t
from pathlib import Path

from ansible.module_utils.common.validation import check_type_dict
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json, encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.confirmation import run_guarded
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import printable
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime.temporary_directories import (
    create_temporary_directory,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.persistence import require_persistent
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.setup_review import review_setup
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.sheet.page import recovery_sheet
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import (
    all_other_repositories,
    main_repository,
    other_repositories,
    repository_in_use,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import copying, storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.choice import history
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import is_id
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.readiness import Readiness
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.verification_record import (
    VerificationRecord,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.removal import pruning
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.results import RecordedResults, StoredPoint
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.sources.settings import Selector
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored.catalog import ALLOW_NEW, Catalog
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.verification import evidence, reading, sharing

ARGUMENTS: Json = {
    "step": {
        "type": "str",
        "required": True,
        "choices": [
            "review",
            "prepare",
            "store",
            "copy",
            "read",
            "read_each",
            "read_part",
            "record",
            "status",
            "remove",
        ],
    },
    "ids": {"type": "list", "elements": "str", "default": []},
    "point": {"type": "str", "default": ""},
    "with_retired": {"type": "bool", "default": False},
    "requested": {"type": "list", "elements": "str", "default": []},
    "resumed": {"type": "dict", "default": {}},
    "records": {"type": "list", "elements": "dict", "default": []},
    "manifest": {"type": "dict"},
    "sheet": {"type": "dict"},
    "readiness": {"type": "dict"},
    "parts": {"type": "int", "default": 1},
    "archive": {"type": "str", "default": ""},
    "cluster_ids": {"type": "list", "elements": "str", "default": []},
    "swarms": {"type": "list", "elements": "dict", "default": []},
    "hosts": {"type": "list", "elements": "str", "default": []},
    "with_archive": {"type": "bool", "default": False},
}


class ActionModule(ActionBase):
    """Runs one step, such as store, read or remove, on the swarm_data_repository and swarm_data_copies of the task's host."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(
            ARGUMENTS, required_if=[("step", step, ["manifest"]) for step in ("store", "copy")]
        )
        settings = Settings.of(self, task_vars)
        return {**result, **run_guarded(self._task, settings, lambda: self._result_of(args, settings))}

    def _result_of(self, args: Json, settings: Settings) -> Json:
        try:
            if args["step"] == "review":
                return dict(encode(review_setup(settings, check_mode=self._task.check_mode)))
            catalog = Catalog(
                _repository_for(args["step"], settings), needs_all_points=_needs_all_points(args, settings)
            )
            for warning in () if self._task.check_mode else catalog.tidy():
                self._display.warning(str(printable(warning)))
            answer = self._run_step(catalog, args, settings)
            return dict(encode(answer))
        except SwarmError as error:
            return failure(error)
        except OSError as error:
            remedy = "Check the path, its permissions and the free space on the controller"
            return failure(SwarmError("use swarm_data_repository", say.quoted(error), remedy))

    def _run_step(self, catalog: Catalog, args: Json, settings: Settings) -> object:
        step = args["step"]
        check_mode = self._task.check_mode
        wanted = _wanted_point(args, settings)
        named = settings.get("swarm_archive_cluster_id")
        cluster_ids = [named] if named else args["cluster_ids"]
        if step == "prepare":
            known = _known_places(args, settings)
            others = other_repositories(settings, catalog.repository)
            labels = _labels(swarm for swarm in args["swarms"] if swarm["id"] in args["cluster_ids"])
            return storing.open_repository(
                catalog,
                args["cluster_ids"],
                check_mode=check_mode,
                known=known,
                secondaries=others,
                hosts=args["hosts"],
                labels=labels,
            )
        if step == "remove":
            return pruning.remove_points(catalog, args["ids"], cluster_ids, check_mode=check_mode)
        if step == "read":
            requested = Selector.parse(args["requested"], "the names of the data to restore")
            request = history.Wanted(wanted, _named_points(settings), args["resumed"], args["with_retired"], requested)
            target = Path(create_temporary_directory()) if args["with_archive"] else None
            return history.read_chosen(catalog, request, cluster_ids, target)
        if step == "read_each":
            return evidence.read_each(catalog, wanted, cluster_ids, _named_points(settings))
        if step == "read_part":
            directory = Path(create_temporary_directory())
            return reading.read_next_part(catalog.repository, args["parts"], directory, check_mode=check_mode)
        if step == "status":
            return evidence.status(catalog, args["cluster_ids"], other_repositories(settings, catalog.repository))
        if step == "record":
            records = [decode(VerificationRecord, record, "records") for record in args["records"]]
            recorded = _record(catalog, records, settings, check_mode=check_mode)
            for problem in recorded.problems:
                self._display.warning(str(printable(problem)))
            others = other_repositories(settings, catalog.repository)
            readiness = evidence.readiness_after(catalog, args["cluster_ids"], records, others)
            return dataclasses.replace(recorded, readiness=list(readiness))
        return _write(catalog, args, settings, check_mode=check_mode)


def _repository_for(step: str, settings: Settings) -> Repository:
    if step in ("read_each", "read_part"):  # a verification reads as a new controller would
        return repository_in_use(settings).with_cache(create_temporary_directory())
    if step not in ("prepare", "store", "copy"):
        return repository_in_use(settings)
    repository = main_repository(settings)
    require_persistent(settings, repository.local_path)
    return repository


def _wanted_point(args: Json, settings: Settings) -> t.Any:
    return args["point"] or settings.get("swarm_recovery_point") or "latest"


def _needs_all_points(args: Json, settings: Settings) -> bool:
    """Whether a step must read every recovery point. Overlooking one would choose older data, or drop verification results."""
    is_choice = args["step"] in ("read", "read_each") and not is_id(_wanted_point(args, settings))
    return is_choice or args["step"] == "record"


def _known_places(args: Json, settings: Settings) -> set[str]:
    """Return the labels of the places at which no repository may be created. One swarm must not replace that of another."""
    return set() if boolean(settings.get(ALLOW_NEW) or False) else _labels(args["swarms"])


def _labels(swarms: t.Iterable[Json]) -> set[str]:
    return {label for swarm in swarms for label in swarm["spec"]["labels"]}


def _record(
    catalog: Catalog, records: t.Sequence[VerificationRecord], settings: Settings, *, check_mode: bool
) -> RecordedResults:
    """Store verification results in the repository that was read, and in the others as far as they hold there."""
    own = evidence.record(catalog, records, check_mode=check_mode)
    if check_mode:
        return own
    shared = sharing.share(records, all_other_repositories(settings, catalog.repository))
    return RecordedResults([*own.problems, *shared.problems], changed=own.changed or shared.changed)


def _write(catalog: Catalog, args: Json, settings: Settings, *, check_mode: bool) -> object:
    """Store a new recovery point (step `store`), or copy it to the secondary repositories (step `copy`)."""
    point = decode(Point, args["manifest"], "manifest")
    sheet_of = functools.partial(recovery_sheet, args["sheet"], settings)
    takes_all = boolean(settings.get("swarm_prune_all_series"))
    if args["step"] == "copy":
        source = copying.SourcePoints(
            catalog,
            point.cluster_id,
            sheet_of(decode(Readiness, args["readiness"], "readiness") if args["readiness"] else None),
            create_temporary_directory,
            functools.partial(print_line, Display()),
            point.id,
        )
        known = _known_places(args, settings)
        copied = copying.update_copies(source, settings, takes_all=takes_all, check_mode=check_mode, known=known)
        recorded = _labels(swarm for swarm in args["swarms"] if swarm["id"] == point.cluster_id)
        return dataclasses.replace(copied, new_labels=[label for label in copied.new_labels if label not in recorded])
    if check_mode:
        return StoredPoint(point, [])
    archive = Path(args["archive"]) if args["archive"] else None
    staging = Path(create_temporary_directory())
    stored = storing.store(catalog, point, archive, staging, sheet_of=sheet_of, takes_all=takes_all)
    verified = evidence.all_verified(catalog, point.cluster_id, other_repositories(settings, catalog.repository))
    return dataclasses.replace(stored, readiness=stored.readiness.with_tests(verified) if stored.readiness else None)


def _named_points(settings: Settings) -> Json:
    try:
        return t.cast(Json, check_type_dict(settings.get("swarm_data_points") or {}))
    except TypeError, ValueError:
        raise Refused("use swarm_data_points", "it is not a dictionary", "Write it as service/NAME=ID") from None
