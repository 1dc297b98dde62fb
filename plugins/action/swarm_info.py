# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the modules of this collection on their hosts (meta/runtime.yml says which).

It gives a module what the site has set for all operations, and the unlock keys of its swarm from the escrow. So no role repeats
these settings, and no key is ever in a variable.
"""

from __future__ import annotations

import contextlib
import gc
import re
import signal
import subprocess
import traceback
import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible.utils.vars import merge_hash

from ansible_collections.quorate.swarm.plugins.module_utils.argspec import register_secret
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, WrongKey, failure
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.paths import parse_path
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys
from ansible_collections.quorate.swarm.plugins.plugin_utils.archive_sources import with_archive_sources
from ansible_collections.quorate.swarm.plugins.plugin_utils.escrow import Entry, Escrow, escrow_of_task, without_keys
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.module_options import (
    KEY_OPTIONS,
    SITE_OPTIONS,
    as_typed,
    module_options,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.specs import SITE

Json = t.Dict[str, t.Any]

#: Where nobody knows yet which swarm it is: all keys are tried.
ANY_SWARM = "any"
#: Seconds for the connection, a slow sudo and the start of Python on a busy host, beside what swarm_info waits.
_SPARE = 60


class _NoAnswer(BaseException):
    """The time is over. No Exception, because connection plugins catch these and try again."""


class ActionModule(ActionBase):
    """Runs a module as Ansible does, with more options, and takes a host that does not answer for unreachable."""

    _supports_async = True

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        stay_user(self, task_vars)
        name = self._task.action.rpartition(".")[2].removeprefix("swarm_")
        options = module_options(name, self._task.args, Settings.of(self, task_vars))
        cluster = options.pop("escrow_cluster_id", "")
        try:
            if self._task.delegate_to == "localhost" and options.get("directory"):
                options["directory"] = parse_path(options["directory"])
            escrow = escrow_of_task(self, task_vars) if cluster else None
            if cluster and name == "unlock_key":
                answer = self._keep_key(escrow, cluster, options, task_vars)
            else:
                held = escrow.entries("" if cluster == ANY_SWARM else cluster) if escrow else []
                answer = self._answer(name, with_keys(name, options, held) if escrow else options, task_vars)
        except SwarmError as error:
            answer = failure(error)
        if cluster or options.keys() & KEY_OPTIONS:
            answer.pop("invocation", None)  # since ansible-core 2.22 it has the keys
        answer = with_archive_sources(answer, self._task, task_vars)
        role = getattr(self._task, "_role", None)
        if answer.get("failed") and answer.get("msg") and role and role._role_collection == "quorate.swarm":
            name = role._role_name if role._role_name != SITE else task_vars.get("swarm_operation", SITE)
            answer["msg"] = as_typed(answer["msg"], self._templar.template(name))
        return t.cast(Json, merge_hash(result, answer))

    def _configure_module(self, *args: t.Any, **options: t.Any) -> t.Any:
        """Pack the module as Ansible does. That parses some ninety files, and is a third faster without garbage collection."""
        gc.disable()
        try:
            return super()._configure_module(*args, **options)
        finally:
            gc.enable()

    def _keep_key(self, escrow: Escrow | None, cluster: str, options: Json, task_vars: t.Any) -> Json:
        """Run swarm_unlock_key so that no key is lost: the current one is in the escrow before it is changed."""
        attempted = "change the unlock key"
        look = {option: value for option, value in options.items() if option not in ("autolock", "rotate")}
        if look == options:
            return self._unlock_key(escrow, cluster, options, task_vars)
        if escrow is None:
            raise Refused(attempted, "there is no escrow for it", "Set swarm_escrow_file")
        if self._task.async_val:
            raise Refused(attempted, "nobody would keep that of an asynchronous task", "Remove async")
        kept = [entry.fingerprint for entry in escrow.entries(cluster)]
        if options.get("current_fingerprint") not in kept:
            answer = self._unlock_key(escrow, cluster, look, task_vars)
            if answer.get("failed"):
                return answer
            options["current_fingerprint"] = options.get("current_fingerprint") or answer["unlock_key_fingerprint"]
        return self._unlock_key(escrow, cluster, options, task_vars)

    def _unlock_key(self, escrow: Escrow | None, cluster: str, options: Json, task_vars: t.Any) -> Json:
        """Run swarm_unlock_key, and put the key that it returns into the escrow and nowhere else."""
        if escrow is None or self._task.async_val:
            return self._answer("unlock_key", options, task_vars)
        held = escrow.entries(cluster)
        options = {**with_keys("unlock_key", options, held), "return_key": True, "escrow_cluster_id": cluster}
        answer = self._answer("unlock_key", options, task_vars)
        key = answer.pop("unlock_key", "")
        # Ansible shows the whole of an answer that was cut off.
        answer = {name: without_keys(text) if isinstance(text, str) else text for name, text in answer.items()}
        fingerprint = answer.get("unlock_key_fingerprint") or answer.get("previous_fingerprint")
        known = {entry.fingerprint: entry for entry in held}.get(str(fingerprint))
        if key and (known is None or known.retired):
            key = _given_key(options, str(fingerprint)) or key  # one that was given may be masked in the answer
            register_secret(key)
            try:
                escrow.add(cluster, [key], in_use=True, check=self._task.check_mode)
            except SwarmError as error:
                answer.update(failure(error))
                answer["msg"] += f" Only the swarm has the key {fingerprint}: run this again."
        return {**answer, "escrow": [entry.shown() for entry in held]}

    def _answer(self, name: str, options: Json, task_vars: t.Any) -> Json:
        """Run the module. Its raw output, which ssh prints with -vvv, is hidden if it may contain a key."""
        context = self._connection._play_context
        no_log = context.no_log
        context.no_log = no_log or any(options.get(option) for option in (*KEY_OPTIONS, "return_key"))
        try:
            return self._run_module(name, options, task_vars)
        finally:
            context.no_log = no_log

    def _run_module(self, name: str, options: Json, task_vars: t.Any) -> Json:
        """Run the module. A look that takes too long ends as if the host was unreachable.

        An open ssh connection (ControlPersist) to a frozen host has no time-out: without this, a playbook that looks at all
        hosts would hang there for good.
        """
        wrap_async = self._task.async_val and not self._connection.has_native_async
        run = {"module_args": options, "task_vars": task_vars, "wrap_async": wrap_async}
        if name != "info" or self._task.timeout or self._task.async_val:
            answer: Json = self._execute_module(**run)
        else:
            wanted = str(options.get("settle_timeout", 30))
            # What makes no sense as a number, the module refuses at once.
            seconds = (int(wanted) if re.fullmatch(r"\d{1,9}", wanted) else 0) + _SPARE
            # The role health sets its own limit, health_ask_timeout.
            seconds = int(self._templar.template(task_vars.get("__swarm_answer_timeout", 0))) or seconds
            before = signal.signal(signal.SIGALRM, _give_up)
            signal.alarm(seconds)
            try:
                answer = self._execute_module(**run)
            except _NoAnswer as interruption:
                _end_clients(interruption)
                self._connection._shell.tmpdir = None  # to remove it there would hang again
                self._connection.reset()  # a new connection has a time-out
                host = self._task.delegate_to or task_vars.get("inventory_hostname")
                raise AnsibleConnectionFailure(
                    f"{host} accepted the connection, but has not answered for {seconds} seconds: it is frozen, overloaded, or "
                    "cut off since Ansible connected to it. Look at its console, and restart it if it hangs."
                ) from None
            finally:
                signal.alarm(0)
                signal.signal(signal.SIGALRM, before)
        if not wrap_async:
            self._remove_tmp_path(self._connection._shell.tmpdir)
        return answer


def stay_user(plugin: ActionBase, task_vars: t.Any) -> None:
    """Let a task that another host has delegated to the controller not become root there: a job runner cannot, and need not."""
    if plugin._task.delegate_to == "localhost" != task_vars["inventory_hostname"]:
        plugin._connection.set_become_plugin(None)


def with_keys(name: str, options: Json, entries: t.Sequence[Entry]) -> Json:
    """Add what the escrow has of a swarm to the options of a module: its keys, or for a backup that they are kept."""
    for entry in entries:
        register_secret(entry.key)
    if name == "backup":
        return {**options, "escrowed_fingerprints": [entry.fingerprint for entry in entries]}
    if name in SITE_OPTIONS["unlock_keys"][1]:
        given = options.get("unlock_keys") or []
        return {**options, "unlock_keys": given + [entry.key for entry in entries]}
    return options


def _given_key(options: Json, fingerprint: str) -> str:
    """Return the key with this fingerprint among the options of a module; empty if there is none."""
    for option in KEY_OPTIONS:
        for key in options.get(option, ()):
            with contextlib.suppress(WrongKey):
                if node_keys.fingerprint(node_keys.parse_unlock_key(key)) == fingerprint:
                    return str(key)
    return ""


def _end_clients(interruption: _NoAnswer) -> None:
    """End the ssh client that the connection plugin was waiting for. Only its interrupted frames still refer to it."""
    for frame, dummy in traceback.walk_tb(interruption.__traceback__):
        for value in list(frame.f_locals.values()):
            if isinstance(value, subprocess.Popen):
                value.kill()
                value.wait()


def _give_up(*dummy: t.Any) -> None:
    raise _NoAnswer
