# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that dump, restore and check the data of a service, and what a manifest records of them. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import ServiceDataInfo
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.manifest import Point, PointService
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.settings import ServiceSettings, overrides_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Play


@dataclasses.dataclass(frozen=True)
class RestoreCommand:
    script: str
    environment: dict[str, str]
    refusal: str = ""  #: why the dump must not be restored, with a remedy


def recorded_service(facts: ServiceDataInfo, settings: ServiceSettings) -> PointService:
    """The entry of a service in a new manifest."""
    restore = settings.restore if settings.method == "dump" else ""
    return PointService(
        facts.id, facts.stack, facts.image, facts.user, restore, settings.check, environment=facts.environment
    )


def dumped_targets(facts: ServiceDataInfo, settings: ServiceSettings, targets: t.Collection[str]) -> list[str]:
    """Those of a task's mount targets with selected data that its dump contains; empty if that is not known."""
    if settings.dumped:
        return list(settings.dumped) if set(settings.dumped) <= set(targets) else []
    return list(targets) if len(targets) == 1 else []


def has_restore_command(service: PointService) -> bool:
    """Whether the service was backed up with the method dump."""
    return bool(service.restore)


def needs_service_environment(point: Point) -> bool:
    """Whether a dump can be restored correctly only with variables that the point has not recorded."""
    return any(each.environment is None and "PGDATA" in each.restore for each in point.services.values())


def restore_command(play: Play, point: Point, name: str, environment: t.Mapping[str, str] | None) -> RestoreCommand:
    """The command of the inventory replaces the recorded one.

    C(environment) has the variables of the service that will run on the data; None if its spec is not at hand.
    """
    service = point.services[name]
    script = str(overrides_of(play.site.swarm_data_services, name).get("restore") or service.restore)
    return RestoreCommand(script, dict(environment if environment is not None else service.environment or {}))
