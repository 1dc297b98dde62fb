# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recovery points for the tests of verifications and of health."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.point.manifest import (
    Copy,
    Point,
    PointArchive,
    PointNode,
    PointService,
    Use,
    created_of,
)

POINT = "20260131T020000Z"


def use(service="db", template="data", target="/data", slots=(1,), read_only=False):
    return Use(service, template, target, list(slots), read_only)


def copy(source="data", *uses, node="id-m1", method="pause", snapshot="", created="2026-01-31T02:00:05Z"):
    return Copy(
        kind="bind mount" if source.startswith("/") else "volume",
        source=source,
        method=method,
        created=created,
        snapshot=snapshot or f"snapshot-{node}-{source}",
        entry="data",
        size=1000,
        allocated=4096,
        owner="0:0",
        mode=0o755,
        options={},
        labels={},
        node_id=node,
        uses=list(uses),
        lineage=f"lineage-{node}-{source}",
    )


def point(*copies, identifier=POINT, checks=("db",), failures=(), images=(), hostnames=None):
    """The services in C(checks) have the command check-NAME. Node id-NAME has the host name NAME, unless another is given."""
    names = {each.node_id: each.node_id.removeprefix("id-") for each in copies} | (hostnames or {})
    services = {
        name: PointService(
            f"id-{name}", "shop", f"{name}:1", "70", f"restore-{name}", f"check-{name}" * (name in checks)
        )
        for name in {one.service for each in copies for one in each.uses}
    }
    return Point(
        id=identifier,
        created=created_of(identifier),
        cluster_id="blue",
        archive=PointArchive("archive.tar.gz", "0" * 64, "id-m1"),
        nodes=[PointNode(node_id, hostname) for node_id, hostname in names.items()],
        services=services,
        copies=list(copies),
        images=list(images),
        skipped=[],
        failures=list(failures),
    )
