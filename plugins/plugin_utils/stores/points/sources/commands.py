# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that dump, restore and check the data of a service, and what a manifest records of them.

A manifest has only the name of a recipe, so its commands are those of the installed release.
"""

import dataclasses
import typing as t

from .....module_utils import say
from .....module_utils.data.volumes.owed_hooks import TaskHook
from .....module_utils.results.data_info import ServiceDataInfo
from ....framework.planning.plan import Play
from ..point.manifest import Copy, Point, PointService
from . import pasted_examples, recipes
from .recipes import RECIPES
from .settings import ServiceSettings, overrides_of

_LATER_RELEASE = "Use the release of quorate.swarm that made the recovery point"
_RESTORE_WITH_PGDATA = (
    "{restore: 'PGDATA=/var/lib/postgresql/data; mkdir -p $PGDATA; tar -xf - -C $PGDATA; pg_verifybackup $PGDATA'}"
)


@dataclasses.dataclass(frozen=True)
class Command:
    """A script for a new container of a service's image."""

    script: str
    environment: dict[str, str]
    user: str
    refusal: str = ""  #: why it must not be run, with a remedy


def recorded_service(facts: ServiceDataInfo, settings: ServiceSettings) -> PointService:
    """Return the entry of a service in a new manifest. Its recipe is NAME/FORMAT if that made the dump, otherwise NAME."""
    return PointService(
        facts.id,
        facts.stack,
        facts.image,
        facts.user,
        restore=settings.restore if settings.method == "dump" else "",
        check=settings.check,
        recipe=f"{settings.recipe}/{recipes.FORMAT}" if settings.dumps_by_recipe else settings.recipe,
        environment=facts.environment,
        is_job=facts.may_change_nodes,
        after=settings.after,
        timeout=settings.timeout if settings.after else 0,
    )


def hooks_after_restore(play: Play, point: Point, copy: Copy) -> list[TaskHook]:
    """Return the commands `after` that a copy's tasks are owed when it is restored: it was made after their commands `before`."""
    hooks = []
    for use in copy.uses:
        service = point.services.get(use.service)
        if service and service.after and use.slots and not use.read_only:
            slots = use.slots if "Task.Slot" in use.template else [0]  # any task of the node may get this data now
            after = str(overrides_of(play.shared.swarm_data_services, use.service).get("after") or service.after)
            hooks += [TaskHook(use.service, slot, after=after, timeout=service.timeout) for slot in slots]
    return hooks


def dumped_targets(facts: ServiceDataInfo, settings: ServiceSettings, targets: t.Collection[str]) -> list[str]:
    """Return the selected mount targets of a task that its dump covers; empty if that is unknown."""
    if settings.dumped:
        return list(settings.dumped) if set(settings.dumped) <= set(targets) else []
    if settings.dumps_by_recipe:
        return RECIPES[settings.recipe].targets(facts.environment, targets)
    return list(targets) if len(targets) == 1 else []


def has_restore_command(service: PointService) -> bool:
    """Whether the service was backed up with the method dump."""
    return bool(service.restore) or "/" in service.recipe


def needs_service_environment(point: Point) -> bool:
    """Whether a dump can be restored correctly only with variables that the point has not recorded."""
    return any(
        "PGDATA" in service.restore or pasted_examples.resembled(service.restore) in ("postgresql", "mariadb")
        for service in point.services.values()
        if service.environment is None
    )


def restore_command(play: Play, point: Point, name: str, environment: t.Mapping[str, str] | None) -> Command:
    """Return the command that restores a service's dump, in order of precedence from the inventory, the manifest or the recipe.

    `environment` has the variables of the service that will run on the data; None if its spec is not at hand.
    """
    service = point.services[name]
    known = service.environment if environment is None else environment
    variables = _without_templates(known or {})
    script = _restore_script(play, name, service)
    if not script:
        recipe, dummy, version = service.recipe.partition("/")
        if recipe not in RECIPES or version != str(recipes.FORMAT):
            cause = f"The dump of service {name} has the format {service.recipe}, which this release cannot read"
            return Command("", variables, service.user, f"{cause}. {_LATER_RELEASE}")
        return Command(RECIPES[recipe].script("restore"), variables, recipes.USER)

    is_pgdata_known = known is not None and variables.get("PGDATA") != ""
    if not is_pgdata_known and pasted_examples.relies_on_pgdata(script):
        refusal = say.text(
            t"The PGDATA of service {name} is not known, and in another directory the service would not find its database. "
            t"Name the directory in swarm_data_services: {say.literal(f'{name}: {_RESTORE_WITH_PGDATA}')}"
        )
        return Command(script, variables, service.user, refusal)
    return Command(pasted_examples.guarded(script, is_pgdata_known=is_pgdata_known), variables, service.user)


def _restore_script(play: Play, name: str, service: PointService) -> str:
    """Return the user's own restore command; empty if that of the recipe is to run."""
    given = str(overrides_of(play.shared.swarm_data_services, name).get("restore") or "")
    if "/" in service.recipe and pasted_examples.recipe_for("restore", given):
        given = ""  # the backup has replaced it with the recipe, whose dump it cannot read
    return given or service.restore


def scratch_environment(play: Play, point: Point, name: str, dump_target: str) -> dict[str, str] | None:
    """Return the variables for a test restore of a dump, and for its check. No service will run on it, so any PGDATA will do."""
    service = point.services[name]
    is_pgdata_known = service.environment is not None and _without_templates(service.environment).get("PGDATA") != ""
    if not is_pgdata_known and pasted_examples.relies_on_pgdata(_restore_script(play, name, service)):
        return {**(service.environment or {}), "PGDATA": dump_target}
    return service.environment


def check_command(play: Play, point: Point, name: str, environment: t.Mapping[str, str] | None) -> Command | None:
    """Return the command that checks a service's restored data: from the inventory, else the manifest, else the recipe of either."""
    service = point.services[name]
    given = overrides_of(play.shared.swarm_data_services, name)
    variables = _without_templates(environment or {})
    script = str(given.get("check") or service.check)
    if script:
        recipe = pasted_examples.recipe_for("check", script)
        # The SQLite example proves that its own file is a database, which the recipe cannot know.
        if recipe in ("", "sqlite"):
            return Command(script, variables, service.user)
    else:
        recipe = str(given.get("recipe") or service.recipe).partition("/")[0].strip().lower()
    if not recipe:
        return None
    if recipe not in RECIPES:
        cause = f"Service {name} has the recipe {recipe}, but this release has only {', '.join(RECIPES)}"
        return Command("", variables, service.user, f"{cause}. Set recipe or check in swarm_data_services")
    if environment is None:
        variables["PGDATA"] = ""
    return Command(RECIPES[recipe].script("check"), variables, recipes.USER)


def _without_templates(environment: t.Mapping[str, str]) -> dict[str, str]:
    """Blank the values with a template, which only the engine can expand. The scripts treat an empty value as unknown."""
    return {name: "" if "{{" in value else value for name, value in environment.items()}
