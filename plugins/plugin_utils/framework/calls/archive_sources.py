# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Name an archive in messages by the path that the user knows, instead of that of its temporary copy."""

import typing as t

from ....module_utils.message import masked

#: The fact in which roles/swarm/tasks/fetch.yml records the source of each temporary copy on a host.
_SOURCES = "__swarm_archive_sources"
_ARCHIVE_OPTIONS = ("archive", "compared_with")
_MESSAGES = ("msg", "problem", "warnings", "error_details")


def with_archive_sources(answer: dict[str, t.Any], task: t.Any, task_vars: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the result of a task with the temporary paths in its messages replaced."""
    if not any(task.args.get(option) for option in _ARCHIVE_OPTIONS):
        return answer
    variables = task_vars
    if task.delegate_to and task.delegate_to in task_vars["hostvars"]:
        variables = task_vars["hostvars"][task.delegate_to]
    for temporary, source in variables.get(_SOURCES, {}).items():
        answer = _replaced(answer, temporary, source, in_message=False)
    return answer


def _replaced(value: t.Any, old: str, new: str, *, in_message: bool) -> t.Any:
    if isinstance(value, dict):
        return {
            key: _replaced(part, old, new, in_message=in_message or key in _MESSAGES) for key, part in value.items()
        }
    if isinstance(value, list):
        return [_replaced(part, old, new, in_message=in_message) for part in value]
    if in_message and isinstance(value, str) and old in value:
        return masked(value, lambda text: text.replace(old, new))
    return value
