# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the handlers of a task file exist; documented as the module of the same name."""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals


class ActionModule(ActionBase):
    """Refuses a task file that notifies an unknown handler, or ends the play with meta. Needs no connection."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        dummy, args = self.validate_argument_spec(argument_spec={"tasks_file": {"type": "path", "required": True}})
        tasks = list(self._read(Path(args["tasks_file"]), set()))
        if any(_argument(task, "meta") in ("end_batch", "end_host", "end_play", "end_role") for task in tasks):
            cause = "it ends the play or role with meta, which would leave the node drained"
            remedy = "Remove the meta task. To skip the tasks after it, put them into a block with a 'when' condition"
            return {**result, **failure(Refused(f"use {args['tasks_file']}", cause, remedy))}
        known = set(_names(ansible_internals.play_handlers(self._task)))
        if any(_argument(task, "include_role", "import_role") for task in tasks) or any("{{" in name for name in known):
            return {**result, "notified": []}
        notified = {name for task in tasks for name in _as_list(task.get("notify")) if "{{" not in name}
        if notified - known:
            cause = f"it notifies handlers that this play does not have: {', '.join(sorted(notified - known))}"
            remedy = "Put them in a file, and add " + say.options({"maintain_handlers": "FILE"})
            return {**result, **failure(Refused(f"use {args['tasks_file']}", cause, remedy))}
        return {**result, "notified": sorted(notified)}

    def _read(self, path: Path, seen: set[Path]) -> t.Iterator[dict[str, t.Any]]:
        """Yield the tasks and blocks of a file, and of the files that it includes by a fixed name."""
        seen.add(path)
        for task in _flattened(self._loader.load_from_file(str(path))):
            yield task
            name = _argument(task, "include_tasks", "import_tasks") or ""
            included = (path.parent / (name.get("file", "") if isinstance(name, dict) else name)).resolve()
            if included.is_file() and included not in seen:
                yield from self._read(included, seen)


def _flattened(tasks: t.Any) -> t.Iterator[dict[str, t.Any]]:
    for task in tasks or ():
        if isinstance(task, dict):
            yield task
            for section in ("block", "rescue", "always"):
                yield from _flattened(task.get(section))


def _argument(task: dict[str, t.Any], *actions: str) -> t.Any:
    return next((value for key, value in task.items() if str(key).rpartition(".")[2] in actions), None)


def _as_list(names: t.Any) -> list[str]:
    listed = names if isinstance(names, list) else [names]
    return [str(name) for name in listed if name]


def _names(handlers: t.Iterable[t.Any]) -> t.Iterator[str]:
    """Yield every name by which these handlers, or the handlers in these blocks, can be notified."""
    for handler in handlers:
        if hasattr(handler, "block"):
            yield from _names(handler.block)
        else:
            yield from _as_list([handler.name, handler.get_name(), handler.get_name(include_role_fqcn=False)])
            yield from _as_list(handler.listen)
