# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The default retention in a repository that is only a path, with real restic."""

from __future__ import annotations

import dataclasses
import datetime
import json
from unittest import mock

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import Repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.backup import storing
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import Ledger
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.stored import catalog
from ansible_collections.quorate.swarm.tests.unit.data_swarms import point_of
from ansible_collections.quorate.swarm.tests.unit.programs import needs
from ansible_collections.quorate.swarm.tests.unit.released_repository import with_password

pytestmark = needs("restic")


def test_a_busy_day_leaves_the_earlier_days(tmp_path):
    repository = Repository.parse(str(tmp_path / "repository"), settings=with_password())
    catalog.Catalog(repository).prepare(check_mode=False)

    def back_up(time):
        names = {"id": f"{time:%Y%m%dT%H%M%SZ}", "created": f"{time:%Y-%m-%dT%H:%M:%SZ}"}
        point = dataclasses.replace(point_of(), **names, archive=None, ledger=Ledger())
        assert not storing.store(catalog.Catalog(repository), point, None, tmp_path).retention_problem

    with mock.patch.object(catalog, "series_of", lambda rules: "last14"):
        back_up(datetime.datetime(2026, 3, 2, 2))
        back_up(datetime.datetime(2026, 3, 2, 9))
    for hour in range(15):
        back_up(datetime.datetime(2026, 3, 5, hour))
    snapshots = json.loads(repository.restic("points").read(["snapshots", "--json", "--tag", "quorate-swarm-point"]))
    left = {tag for snapshot in snapshots for tag in snapshot["tags"] if tag.startswith("point=")}
    assert left == {"point=20260302T090000Z", *(f"point=20260305T{hour:02}0000Z" for hour in range(1, 15))}
