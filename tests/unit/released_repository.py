# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data repository that a released version wrote on a lab host (fixtures/record_repository.py)."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

from ansible_collections.quorate.swarm.plugins.module_utils.data.store.repository import DataRepository
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repository import VOLUMES, Repository
from ansible_collections.quorate.swarm.tests.unit.tree_listing import comparable

RELEASED = Path(__file__).with_name("fixtures") / "released"


def expected_of(release):
    return json.loads((RELEASED / release / "data/expected.json").read_text())


EXPECTED = expected_of("1.0.0")
#: The IDs of the point with all data, and of the later one with only the volume notes.
WHOLE, NARROW = EXPECTED["points"]


def unpacked(directory, release="1.0.0", name="repository", folder="data"):
    """A copy of it in this directory."""
    subprocess.run(
        ["tar", "-xzf", RELEASED / release / folder / f"{name}.tar.gz", "--no-same-owner", "-C", directory], check=True
    )
    value = {"directory": str(directory / name), "password": EXPECTED["password"]}
    # Every copy has the same ID, so a cache would hide what is missing in one of them.
    return Repository.parse({**value, "environment": {"RESTIC_CACHE_DIR": f"{os.devnull}/none"}})


def with_password(password="secret", **variables):
    """The settings of a site with this swarm_backup_password."""
    return Settings({"groups": {"all": []}, "swarm_backup_password": password, **variables}, lambda value: value)


def as_a_node(repository, address=None, store=VOLUMES):
    return DataRepository({"repository": None, **repository.node_options(store, address or repository.address(store))})


def recorded_tree(point, source, expected=EXPECTED):
    return comparable({name: text.split() for name, text in expected["points"][point][source].items()})
