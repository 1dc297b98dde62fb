# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The same backups several times faster. No decision is replaced, and a test compares the results with those of Backups.

Values are handed on without a detour through JSON and files, no threads are started, and pure functions of a swarm that
has not changed since the last night are not computed again.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import functools
import sys
import types
from unittest import mock

from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.decoding import decode
from ansible_collections.quorate.swarm.plugins.plugin_utils.operations.backup_data import new_point
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Point, created_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.points import newest_first
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import catalog
from ansible_collections.quorate.swarm.tests.unit.partial_results import PartialOutcome
from years.backups import Backups


class _SameThread(concurrent.futures.Executor):
    def __init__(self, workers):
        pass

    def submit(self, function, *arguments):
        result = function(*arguments)
        return types.SimpleNamespace(result=lambda: result)

    def map(self, function, values):
        return map(function, values)


class _MemoryPath:
    """What the catalog uses of its staging directory."""

    def __init__(self, files, name=""):
        self._files = files
        self._name = name

    def __truediv__(self, name):
        return _MemoryPath(self._files, name)

    def write_text(self, text, encoding):
        self._files[self._name] = text.encode(encoding)

    def read_bytes(self):
        return self._files[self._name]


class _Outcome(PartialOutcome):
    """Parses each result only once, and not at all if it is given as a value."""

    def read_as(self, kind):
        if kind not in self._registered:
            self._registered[kind] = super().read_as(kind)
        return self._registered[kind]

    def _decode(self, kind, value, path):
        return decode(kind, value, path) if "stored" in value else super()._decode(kind, value, path)


def _patch_everywhere(function, replacement):
    for name, module in list(sys.modules.items()):
        if name.startswith("ansible_collections.quorate.") and vars(module).get(function.__name__) is function:
            yield mock.patch.object(module, function.__name__, replacement)


def _parse_each_once(listed_points):
    parsed = {}

    def parse(snapshots):
        found = []
        for snapshot in snapshots:
            if snapshot["id"] not in parsed:
                parsed[snapshot["id"]] = listed_points([snapshot])
            found += parsed[snapshot["id"]]
        return newest_first(found)

    return parse


class QuickBackups(Backups):
    def __init__(self, site, staging):
        super().__init__(site, staging)
        self._manifests = {}  #: by the text that is stored in their place
        self._shape = None
        self._for_shape = {}  #: what has been computed since the swarm last changed
        self._repository = super().site_catalog().repository

    def patches(self):
        yield mock.patch.object(concurrent.futures, "ThreadPoolExecutor", _SameThread)
        yield mock.patch.object(catalog, "require_restic", lambda where: None)
        for function in (moment, created_of):
            yield from _patch_everywhere(function, functools.cache(function))
        yield mock.patch.object(catalog, "listed_points", _parse_each_once(catalog.listed_points))
        yield mock.patch.object(catalog, "encode", self._put_aside)
        yield mock.patch.object(Point, "parse", lambda text, name: self._manifests[text])
        for name in ("SwarmData", "DataSelection", "wanted_images"):
            yield mock.patch.object(new_point, name, functools.partial(self._once, getattr(new_point, name)))
        yield mock.patch.object(
            new_point, "LedgerComparison", functools.partial(self._compare, new_point.LedgerComparison)
        )

    def _put_aside(self, point):
        number = len(self._manifests)
        self._manifests[str(number).encode()] = point
        return number

    def _once(self, function, *arguments):
        if function not in self._for_shape:
            self._for_shape[function] = function(*arguments)
        return self._for_shape[function]

    def _compare(self, compare, selection, ledger, give_up, point_id):
        """The ID of the point only names new lineages, and a node that stores one changes the shape of the swarm."""
        known, comparison = self._for_shape.get(compare, (None, None))
        if known != ledger:
            comparison = compare(selection, ledger, give_up, point_id)
            self._for_shape[compare] = (ledger, comparison)
        return comparison

    def site_catalog(self):
        return catalog.Catalog(self._repository)

    def store(self, opened, point):
        return storing.store(opened, point, None, _MemoryPath({}), takes_all=self.takes_all)

    def as_result(self, value):
        return {type(value): value}

    def survey(self):
        site = self.site
        shape = (
            [(service, service.state, service.failures, *service.mounted) for service in site.services],
            [(data, data.is_disposable, self.records.get(data)) for data in site.data],
            set(site.down),
            set(site.failing_uploads),
            self.give_up,
        )
        if shape != self._shape:
            self._shape = shape
            play, swarm = super().survey()
            play.OUTCOME = _Outcome
            self._for_shape = {"survey": (play, swarm)}
        return self._for_shape["survey"]


@contextlib.contextmanager
def quick_backups(site, staging, kind=QuickBackups):
    backups = kind(site, staging)
    with contextlib.ExitStack() as stack:
        for patch in backups.patches():
            stack.enter_context(patch)
        yield backups
