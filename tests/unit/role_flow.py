# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follows the includes of the roles, to find the results that are registered before each call of a planner.

Ansible registers the result of a skipped task too. A name stays undefined only if its file is not included.
"""

from __future__ import annotations

import dataclasses
import functools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

ROLES = Path(__file__).resolve().parents[2] / "roles"
#: What Ansible itself sets when it enters a rescue section.
_OF_RESCUE = ("ansible_failed_result", "ansible_failed_task")


@dataclasses.dataclass(frozen=True)
class PlannerCall:
    operation: str
    phase: str
    file: str
    certain: frozenset[str]  #: the names that are registered whenever this call is made
    possible: frozenset[str]  #: the names that may be


@dataclasses.dataclass(frozen=True)
class IgnoredFailure:
    role: str
    result: str
    is_read_by_task: bool
    later_calls: list[PlannerCall]


@dataclasses.dataclass(frozen=True)
class _Context:
    role: str
    file: str = ""
    variables: dict[str, Any] = dataclasses.field(default_factory=dict)
    included_if: frozenset[str] = frozenset()  #: the conditions of the includes around a task
    runs_if: frozenset[str] = frozenset()  #: these, and the conditions of the task and its blocks


@dataclasses.dataclass(frozen=True)
class _Task:
    content: dict[str, Any]
    context: _Context

    @property
    def registers(self) -> list[str]:
        registered = [self.content["register"]] if "register" in self.content else []
        return [*registered, *self.content.get("ansible.builtin.set_fact", ())]

    @property
    def registers_if(self) -> frozenset[str]:
        """The conditions on which the names are defined. A skipped set_fact sets nothing."""
        return self.context.runs_if if "ansible.builtin.set_fact" in self.content else self.context.included_if

    @functools.cached_property
    def text(self) -> str:
        """All of the task that may have templates."""
        return f"{self.content} {self.context.runs_if} {self.context.variables}"

    @property
    def loops(self) -> set[str]:
        return {condition for condition in self.context.included_if if condition.startswith("loop ")}


def planner_calls() -> Iterator[PlannerCall]:
    """All calls of swarm_plan, from each entry point of each role."""
    for role, name in _entry_points():
        yield from _calls_in(list(_file(name, _Context(role))))


def ignored_failures() -> Iterator[IgnoredFailure]:
    """All tasks that register a result and go on after a failure, from each entry point of each role."""
    for role, name in _entry_points():
        tasks = list(_file(name, _Context(role)))
        calls = list(_calls_in(tasks))
        for number, task in enumerate(tasks):
            if task.content.get("ignore_errors") is True and "register" in task.content:
                result = task.content["register"]
                later = [other for other in tasks[number + 1 :] if result not in other.registers]
                yield IgnoredFailure(
                    role=role,
                    result=result,
                    is_read_by_task=any(re.search(rf"{result}\b", other.text) for other in later),
                    later_calls=[call for call in calls if result in call.possible],
                )


def _entry_points() -> Iterator[tuple[str, str]]:
    """The files that a user may run. Those of the role swarm are parts of the other roles."""
    for path in sorted(ROLES.glob("*/tasks/*.yml")):
        role = path.parents[1].name
        is_included = any(
            re.search(rf"_tasks: .*\b{path.name}", other.read_text()) for other in path.parent.glob("*.yml")
        )
        if role != "swarm" and (path.stem == "main" or not is_included):
            yield role, path.stem


def _calls_in(tasks: list[_Task]) -> Iterator[PlannerCall]:
    for number, task in enumerate(tasks):
        arguments, context = task.content.get("quorate.swarm.swarm_plan"), task.context
        if not arguments:
            continue
        earlier = tasks[:number]
        in_earlier_round = [other for other in tasks[number:] if other.loops & task.loops]
        certain = [other for other in earlier if other.registers_if <= context.runs_if]
        yield PlannerCall(
            operation=_resolve(arguments["operation"], context),
            phase=_resolve(arguments.get("phase", "plan"), context),
            file=context.file,
            certain=frozenset(name for other in certain for name in other.registers),
            possible=frozenset(name for other in earlier + in_earlier_round for name in other.registers),
        )


def _resolve(value: str, context: _Context) -> str:
    """The value of a template that is one variable, perhaps with an index and a default."""
    found = re.fullmatch(r"\{\{ (\w+)(?:\[(\d)\])?(?: \| default\('(\w+)'\))? \}\}", value)
    if not found:
        return value
    name, index, default = found.groups()
    if name not in context.variables:
        return default
    return str(context.variables[name][int(index)] if index else context.variables[name])


@functools.cache
def _load(path: Path) -> Any:
    return yaml.load(path.read_text(encoding="utf-8"), Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def _file(name: str, context: _Context) -> Iterator[_Task]:
    file = f"{context.role}/tasks/{name.removesuffix('.yml')}.yml"
    return _flatten(_load(ROLES / file), dataclasses.replace(context, file=file))


def _flatten(tasks: list[dict[str, Any]], outer: _Context) -> Iterator[_Task]:
    for task in tasks:
        when = task.get("when", [])
        conditions = {str(each) for each in (when if isinstance(when, list) else [when])}
        if "loop" in task:
            conditions.add(f"loop {task['name']}")
        context = dataclasses.replace(
            outer, variables={**outer.variables, **task.get("vars", {})}, runs_if=outer.runs_if | conditions
        )
        included = dataclasses.replace(context, included_if=context.runs_if)
        if "block" in task:
            yield from _block(task, context)
        elif role := task.get("ansible.builtin.include_role"):
            name = role["name"].rpartition(".")[2]
            yield from _file(
                _resolve(role.get("tasks_from", "main"), context), dataclasses.replace(included, role=name)
            )
        elif task.get("ansible.builtin.import_tasks", "").endswith("/enter.yml"):
            continue  # it marks results as missing, which is not registering them
        elif "ansible.builtin.import_tasks" in task:
            yield from _file(task["ansible.builtin.import_tasks"], context)
        elif "ansible.builtin.include_tasks" in task:
            yield from _included(str(task["ansible.builtin.include_tasks"]), included)
        else:
            yield _Task(task, context)


def _block(task: dict[str, Any], context: _Context) -> Iterator[_Task]:
    if "rescue" in task:
        yield from _flatten(task["block"], _only_if(f"no failure in {task['name']}", context))
        rescue = _only_if(f"a failure in {task['name']}", context)
        yield from (_Task({"register": name}, rescue) for name in _OF_RESCUE)
        yield from _flatten(task["rescue"], rescue)
    else:
        yield from _flatten(task["block"], context)
    yield from _flatten(task.get("always", []), context)


def _included(template: str, context: _Context) -> Iterator[_Task]:
    """The tasks of each file that a template names. It names none if the file is the user's."""
    names = re.findall(r"([\w./]+\.yml)", template.replace("{{ role_path }}/tasks/", ""))
    for name in names:
        yield from _file(name, _only_if(f"the choice of {name}", context) if len(names) > 1 else context)


def _only_if(condition: str, context: _Context) -> _Context:
    return dataclasses.replace(
        context, included_if=context.included_if | {condition}, runs_if=context.runs_if | {condition}
    )
