# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes Ansible's events to plugin_utils/framework/output/summary.py, and its lines to the terminal."""

from __future__ import annotations

DOCUMENTATION = r"""
name: summary
type: stdout
short_description: Print only plans, progress and results
version_added: 1.0.0
author:
  - the quorate.swarm contributors (@quorate)
description:
  - Prints the plan, and one line with the elapsed time for each step that changes something or takes long.
  - Ends a run with its verdict, each problem once, and the next command.
  - Prints lists as tables, and calls nodes by their inventory names. With C(-v), it prints each line of a report in full.
  - Names a long step while it is still running, and again every minute.
  - Always shows warnings, and your own tasks with their failures and debug messages. Honours C(no_log).
requirements:
  - Set C(stdout_callback = quorate.swarm.summary) in C(ansible.cfg), or C(ANSIBLE_STDOUT_CALLBACK).
options:
  wait_notice:
    description: Seconds after which a step that is still running is printed.
    type: float
    default: 10
    env:
      - name: QUORATE_SUMMARY_WAIT_NOTICE
    ini:
      - section: callback_quorate_summary
        key: wait_notice
  width:
    description: The column at which messages are wrapped. Commands are never wrapped. V(0) keeps each message on one line.
    type: int
    default: 120
    version_added: 1.2.0
    env:
      - name: QUORATE_SUMMARY_WIDTH
    ini:
      - section: callback_quorate_summary
        key: width
"""

EXAMPLES = r"""
# ANSIBLE_STDOUT_CALLBACK=quorate.swarm.summary ansible-playbook -i inventory quorate.swarm.backup
"""

import atexit
import re
import sys
import threading
import time
import typing as t
from pathlib import Path

from ansible import context
from ansible.plugins.callback import CallbackBase

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import unpack
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import (
    DIGEST,
    SUMMARY_IS_ACTIVE,
    Digest,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import (
    CONFIRMATION_REQUIRED,
    printable,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.screen import COLORS, Tone
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.summary import Progress, RunningTask
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.outcome import message_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals

_COLLECTION = Path(__file__).resolve().parents[2]
#: Actions that do no work on a host, or print by themselves.
_SILENT = frozenset(
    "assert debug fail include_role include_tasks include_vars meta pause set_fact set_stats swarm_plan "
    "swarm_entry swarm_verdict validate_argument_spec".split()
)
_HIDDEN = "the output is hidden by no_log"
_TICK = 0.5
#: Ansible gives this warning for each host.
_DISCOVERY = re.compile(r"is using the discovered Python interpreter at '?([^\s',]+)")


class _Result(t.NamedTuple):
    """The parts of a task result."""

    host: str
    task: t.Any
    values: t.Any

    @classmethod
    def of(cls, result: t.Any) -> _Result:
        return cls(result.host.get_name(), result.task, result.result)

    @property
    def target(self) -> str:
        """The host on which the task ran. A request to the swarm about a node goes by that node's host."""
        delegate = str(self.task.delegate_to or "")
        if delegate in ("", self.host) or "{{" in delegate:
            return self.host
        if self.task.run_once:
            return delegate
        is_about_host = _is_ours(self.task) and _action(self.task) in ("swarm_hold", "swarm_node")
        return self.host if is_about_host else f"{self.host} -> {delegate}"

    @property
    def is_hidden(self) -> bool:
        return "censored" in self.values or bool(self.values.get("_ansible_no_log")) or self.task.no_log is True

    @property
    def error(self) -> str:
        if self.is_hidden:
            return _HIDDEN
        values = self.values
        parts = [
            message_of(unpack(values)) or values.get("reason"),
            values.get("assertion"),
            values.get("stderr") or values.get("stdout"),
            values.get("module_stderr"),
            values.get("module_stdout"),
        ]
        return say.join("\n", (say.text(t"{part}").strip() for part in parts if part)) or "no error message"


class CallbackModule(CallbackBase):
    """The summary callback. A lock serializes the events of Ansible's two threads and of the timer thread."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "quorate.swarm.summary"

    def __init__(self, *arguments: t.Any, **options: t.Any) -> None:
        super().__init__(*arguments, **options)
        self._lock = threading.RLock()
        self._finished = threading.Event()
        self._progress = Progress(self._write, time.monotonic, 0)
        self._item_errors: dict[str, list[str]] = {}  # of the loop that each host is in
        self._play: t.Any = None
        self._interpreters: set[str] = set()
        SUMMARY_IS_ACTIVE.set()
        atexit.register(self._print_result)  # after Ctrl-C, Ansible sends no further event

    def v2_playbook_on_start(self, playbook: t.Any) -> None:
        wait_notice = self.get_option("wait_notice")
        width = self.get_option("width")
        is_verbose = self._display.verbosity > 0
        self._progress = Progress(self._write, time.monotonic, wait_notice, width, is_verbose=is_verbose)
        self._finished = threading.Event()
        threading.Thread(target=self._watch, args=(self._finished,), daemon=True).start()

    def v2_playbook_on_play_start(self, play: t.Any) -> None:
        self._play = play

    def v2_playbook_on_no_hosts_matched(self) -> None:
        if not _is_ours(self._play):  # our playbooks check that themselves
            self._progress.say(f'No hosts matched the play "{self._play.get_name()}".', Tone.NOTICE)

    def v2_playbook_on_task_start(self, task: t.Any, is_conditional: bool) -> None:
        name = str(task.name or task.action)
        step = RunningTask(
            name,
            is_ours=_is_ours(task),
            is_silent=_action(task) in _SILENT,
            has_rescue=ansible_internals.has_rescue(task),
        )
        step.names_pending = not (task.run_once and task.delegate_to)
        with self._lock:
            self._progress.start(ansible_internals.task_id(task), step)

    def v2_playbook_on_handler_task_start(self, task: t.Any) -> None:
        self.v2_playbook_on_task_start(task, False)

    def v2_runner_on_start(self, host: t.Any, task: t.Any) -> None:
        with self._lock:
            self._step(task).pending.append(host.get_name())

    def v2_runner_on_ok(self, result: t.Any) -> None:
        answer = _Result.of(result)
        with self._lock:
            step = self._note_answer(answer)
            step.hosts.append(answer.target)
            step.changed = step.changed or bool(answer.values.get("changed"))
            self._print_plan(answer)
            if not (answer.task.loop and "results" in answer.values):
                self._print_debug(answer)

    def v2_runner_on_skipped(self, result: t.Any) -> None:
        with self._lock:
            self._note_answer(_Result.of(result))

    def v2_runner_on_failed(self, result: t.Any, ignore_errors: bool = False) -> None:
        self._note_failure(_Result.of(result), ignored=bool(ignore_errors), unreachable=False)

    def v2_runner_on_unreachable(self, result: t.Any) -> None:
        answer = _Result.of(result)
        self._note_failure(answer, ignored=bool(answer.task.ignore_unreachable), unreachable=True)

    def v2_runner_item_on_ok(self, result: t.Any) -> None:
        answer = _Result.of(result)
        with self._lock:
            self._print_warnings(answer)
            self._print_plan(answer)
            self._print_debug(answer)

    def v2_runner_item_on_failed(self, result: t.Any) -> None:
        answer = _Result.of(result)
        with self._lock:
            self._print_warnings(answer)
            self._print_plan(answer)
            error = answer.error
            if not answer.is_hidden and not self._step(answer.task).is_ours:
                error = f"(item={self._get_item_label(answer.values)}) {error}"
            self._item_errors.setdefault(answer.host, []).append(error)

    def v2_on_file_diff(self, result: t.Any) -> None:
        answer = _Result.of(result)
        if answer.values.get("diff") and answer.values.get("changed") and not answer.is_hidden:
            diff = re.sub(r"\x1b\[[0-9;]*m", "", self._get_diff(answer.values["diff"]))
            with self._lock:
                self._progress.say(f"Changes on {answer.target}:\n{diff.rstrip()}")

    def v2_playbook_on_stats(self, stats: t.Any) -> None:
        self._finished.set()
        failed = any(stats.failures.values()) or any(stats.dark.values())
        with self._lock:
            self._progress.finish(failed=failed, check_mode=bool(context.CLIARGS.get("check")))

    def _watch(self, finished: threading.Event) -> None:
        while not finished.wait(_TICK):
            with self._lock:
                self._progress.tick()
            sys.stdout.flush()  # Ansible does not, so a pipe or a log file would get the line after the wait

    def _write(self, line: str, tone: Tone) -> None:
        self._display.display(line, color=COLORS.get(tone))

    def _step(self, task: t.Any) -> RunningTask:
        if ansible_internals.task_id(task) not in self._progress.steps:
            self.v2_playbook_on_task_start(task, False)
        return self._progress.steps[ansible_internals.task_id(task)]

    def _note_answer(self, answer: _Result) -> RunningTask:
        self._print_warnings(answer)
        step = self._step(answer.task)
        if answer.host in step.pending:
            step.pending.remove(answer.host)
        return step

    def _note_failure(self, answer: _Result, *, ignored: bool, unreachable: bool) -> None:
        with self._lock:
            step = self._note_answer(answer)
            self._print_plan(answer)
            if _action(answer.task) == "swarm_plan" and answer.values.get(CONFIRMATION_REQUIRED):
                self._progress.await_confirmation()
                return
            for error in self._item_errors.pop(answer.host, None) or [answer.error]:
                self._progress.fail(step, answer.target, error, ignored=ignored, unreachable=unreachable)

    def _print_plan(self, answer: _Result) -> None:
        if _action(answer.task) == "swarm_plan" and DIGEST in answer.values and not answer.is_hidden:
            self._progress.show(Digest.unpacked(answer.values[DIGEST]))

    def _print_result(self) -> None:
        with self._lock:
            self._progress.print_result()

    def _print_warnings(self, answer: _Result) -> None:
        warnings = answer.values.get("warnings") or ()
        if any(printable(warning) != warning or _DISCOVERY.search(warning) for warning in warnings):
            del answer.values["warnings"]
            for warning in warnings:
                self._print_warning(warning)
        self._handle_warnings(answer.values)

    def _print_warning(self, warning: str) -> None:
        discovery = _DISCOVERY.search(warning)
        if discovery is None:
            self._display.warning(printable(warning))
        elif discovery[1] not in self._interpreters:
            self._interpreters.add(discovery[1])
            self._progress.say(f"Ansible has discovered {discovery[1]}. To pin it, set ansible_python_interpreter.")

    def _print_debug(self, answer: _Result) -> None:
        if _action(answer.task) != "debug" or answer.is_hidden:
            return
        values = dict(answer.values)
        self._clean_results(values, answer.task.action)
        message = values.get("msg")
        self._progress.say(f"  {answer.host}: {message if isinstance(message, str) else self._dump_results(values)}")


def _action(task: t.Any) -> str:
    return str(task.action).rpartition(".")[2]


def _is_ours(task_or_play: t.Any) -> bool:
    """Whether a task's file is part of this collection.

    Its role does not tell, because a role can include the user's tasks.
    """
    path = Path((task_or_play.get_path() or "/").rpartition(":")[0] or "/").resolve()
    return any(path.is_relative_to(_COLLECTION / folder) for folder in ("roles", "playbooks"))
