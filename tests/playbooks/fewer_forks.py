# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs includes and skipped tasks in Ansible's main process, which halves the cost of a simulated run.

Ansible forks for each task and host. Tasks that run a plugin or a module keep their own process, and Ansible's own
TaskExecutor still produces every result. It uses private API of ansible-core; "make matrix" runs without it.
"""

from __future__ import annotations

from ansible._internal._task import TaskContext
from ansible.errors import AnsibleError
from ansible.executor.process.worker import WorkerProcess
from ansible.executor.task_executor import TaskExecutor

INCLUDES = ("ansible.builtin.include_role", "ansible.builtin.include_tasks")
_fork = WorkerProcess.start


def needs_process(worker: WorkerProcess) -> bool:
    task, variables = worker._task, worker._task_vars
    if task.loop is not None or task.loop_with:
        return True
    if task.action in INCLUDES:
        return False
    try:
        return task._resolve_conditional(task.when, variables)
    except AnsibleError:
        return True  # the task reports the error


def start(worker: WorkerProcess) -> None:
    if needs_process(worker):
        _fork(worker)
        return
    # The executor templates the task in place, and the other hosts share it.
    task = worker._task.copy(exclude_parent=True, exclude_tasks=True)
    task._parent = worker._task._parent
    shared = (worker._loader, worker._shared_loader_obj, worker._final_q, worker._variable_manager)
    with TaskContext.create(task=task, task_vars=dict(worker._task_vars), host_name=worker._host.name):
        task.squash()
        result = TaskExecutor(worker._host, worker._play_context.copy(), *shared).run()
        result.finalize_registered_values()
        task.ignore_errors = result.ignore_errors
        task.ignore_unreachable = result.ignore_unreachable
        worker._final_q.send_task_result(worker._host, task, result)


def install() -> None:
    WorkerProcess.start = start
