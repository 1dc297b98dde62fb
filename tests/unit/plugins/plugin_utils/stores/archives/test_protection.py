# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Destinations that would expose an archive are refused."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.archives.protection import (
    protected_copy_plan,
    require_later_copies,
)
from ansible_collections.quorate.swarm.tests.unit.hosts import play

PLAIN = {"directory": "/srv", "encrypt": False}
FOR_RECIPIENTS = {"directory": "/srv", "recipients": ["age1" + "q" * 58]}
RESTIC = {"repository": "/srv", "password": "own"}


def play_with(copy, **options):
    return play({"m1": {}, "w2": {}, "store": {}}, swarm_copies=[copy], **options)


@pytest.mark.parametrize("copy", ["/srv", {"host": "store", "directory": "/srv"}, {"repository": "/srv"}])
def test_the_password_is_required(copy):
    assert protected_copy_plan(play_with(copy), "m1")
    with pytest.raises(Refused, match="swarm_backup_password is not set"):
        protected_copy_plan(play_with(copy, swarm_backup_password="\n"), "m1")
    with pytest.raises(Refused, match="is not set. To go on without off-site archives"):
        require_later_copies(play_with(copy, swarm_backup_password=""), ["m1"])


@pytest.mark.parametrize("keys", [PLAIN, FOR_RECIPIENTS, RESTIC])
def test_another_protection_counts_instead(keys):
    assert protected_copy_plan(play_with({"host": "store", **keys}, swarm_backup_password=""), "m1")


def test_a_repair_is_not_held_up_by_an_invalid_destination():
    require_later_copies(play_with({"colour": "red"}, swarm_backup_password=""), ["m1"])


@pytest.mark.parametrize("keys", [PLAIN, RESTIC])
def test_a_worker_is_known_by_its_group_or_by_its_node(keys):
    worker, manager = (SimpleNamespace(role=role, hostname="store", address="") for role in ("worker", "manager"))
    for host, nodes in (("w2", []), ("store", [worker])):
        with pytest.raises(Refused, match=f"{host} is a worker"):
            protected_copy_plan(play_with({"host": host, **keys}), "m1", nodes)
    assert protected_copy_plan(play_with({"host": "store", **keys}), "m1", [worker, manager])


@pytest.mark.parametrize("keys", [{"directory": "/srv"}, FOR_RECIPIENTS])
def test_a_worker_may_store_what_it_cannot_read(keys):
    assert protected_copy_plan(play_with({"host": "w2", **keys}), "m1")
