# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the messages in the result of an action."""

import functools
import typing as t

from ....module_utils.encoding import Json
from ....module_utils.message_json import OUTLINES, pack
from ..runtime import ansible_internals
from ..settings.resolver import Settings
from ..settings.specs import SHARED_ROLE
from .commands import PrintedCommands
from .render import RenderContext, render


def renders_messages(run: t.Callable[..., Json]) -> t.Callable[..., Json]:
    """Decorate the run() of an action plugin, so that its result has plain strings with complete commands."""

    @functools.wraps(run)
    def rendering_run(action: t.Any, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        context = functools.cache(lambda: context_of(action, task_vars))  # most results have no message
        return rendered_result(run(action, tmp, task_vars), action._task, context)

    return rendering_run


def rendered_result(result: Json, task: t.Any, context: t.Callable[[], RenderContext]) -> Json:
    """Render the messages of a result. Only the tasks of our roles, whose results planners read, keep the outlines."""
    packed = pack(result, lambda message: render(message, context()))
    if not ansible_internals.collection_role(task):
        packed.pop(OUTLINES, None)
    return packed


def context_of(action: t.Any, task_vars: t.Any) -> RenderContext:
    """Return the context of the messages of a task."""
    role = ansible_internals.collection_role(action._task)
    if role == SHARED_ROLE:
        role = action._templar.template(task_vars.get("__swarm_operation", SHARED_ROLE))
    commands = PrintedCommands(action, task_vars, lambda: Settings.of(action, task_vars).get("swarm_data_use_copy"))
    return RenderContext(role, commands)
