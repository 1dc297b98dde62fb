# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The tasks that are written into a raft store. Field numbers are those of moby/swarmkit api/*.proto."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.swarm.plugins.module_utils.raft import edits
from ansible_collections.quorate.swarm.plugins.module_utils.raft.protobuf import Region, message

FIXED_HOST_PORT = message((3, 80), (4, 8080), (5, 1))
ANY_HOST_PORT = message((2, 1), (3, 53), (5, 1))
ENDPOINT_SPEC = message((2, FIXED_HOST_PORT), (2, ANY_HOST_PORT))
ENDPOINT = message((1, ENDPOINT_SPEC), (2, FIXED_HOST_PORT), (2, ANY_HOST_PORT))
SYSLOG = message((1, b"syslog"))
JOURNALD = message((1, b"journald"))


def task_of(service, cluster=b""):
    entry = edits.create_task(
        Region.of(service), Region.of(cluster), task_id="new", slot=1, labels={}, placement={}, now=1
    )
    return Region.of(entry).part(2).part(4)


@pytest.mark.parametrize(
    "allocated",
    [ENDPOINT, b"", message((1, message((2, ANY_HOST_PORT))), (2, ANY_HOST_PORT))],
    ids=["allocated", "just created", "just updated"],
)
def test_a_task_has_the_host_ports_of_its_service(allocated):
    service = message((3, message((8, ENDPOINT_SPEC))), (4, allocated))
    assert task_of(service).part(12).octets() == ENDPOINT


def test_a_task_has_no_endpoint_spec_if_its_service_has_none():
    """Swarm would replace a task with an empty one."""
    assert task_of(b"").part(12).octets() == b""


@pytest.mark.parametrize(
    ("own", "default", "expected"),
    [([], [], []), ([], [SYSLOG], [SYSLOG]), ([JOURNALD], [SYSLOG], [JOURNALD]), ([b""], [SYSLOG], [b""])],
)
def test_the_default_log_driver_applies_only_to_a_service_without_that_field(own, default, expected):
    task_spec = message(*((6, driver) for driver in own))
    defaults = message(*((1, driver) for driver in default))
    task = task_of(message((3, message((2, task_spec)))), message((3, message((7, defaults)))))
    assert [driver.octets() for driver in task.parts(13)] == expected
