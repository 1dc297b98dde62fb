# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action that runs this collection's modules, with the shared settings and the keys of the escrow."""

import contextlib
import dataclasses
import functools
import re
import typing as t

from ansible.errors import AnsibleConnectionFailure
from ansible.utils.vars import merge_hash

from ....module_utils.encoding import Json
from ....module_utils.errors import Refused, SwarmError, WrongKey, failure
from ....module_utils.parsing.paths import parse_path
from ..keys.escrow import escrow_of
from ..keys.escrowed_call import CHANGING_OPTIONS, EscrowedCall
from ..messages.results import renders_messages
from ..runtime import ansible_internals
from ..runtime.become import disable_become_on_controller
from ..runtime.garbage_collection import pause_garbage_collection
from ..settings import listed_workers
from ..settings.module_options import module_options
from ..settings.resolver import Settings
from .archive_sources import with_archive_sources
from .confirmation import run_guarded
from .private_action import PrivateAction

#: Seconds for the connection, a slow sudo and the start of Python on a busy host, added to the wait of swarm_info.
_SPARE = 60
#: Set by a task that runs once for several swarms, and needs the settings of the host to which it is delegated.
_AS_DELEGATE = "__swarm_as_delegate"


class ModuleAction(PrivateAction):
    """Runs the task's module."""

    _supports_async = True

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        common: Json = super().run(tmp, task_vars)
        disable_become_on_controller(self, task_vars)
        try:
            settings = Settings.of(self, task_vars)
            if task_vars.get(_AS_DELEGATE):
                settings = dataclasses.replace(settings.for_host(self._task.delegate_to), borrows=True)
            result = run_guarded(self._task, settings, functools.partial(self._run_with_settings, settings, task_vars))
        except SwarmError as error:
            result = failure(error)
        result = with_archive_sources(result, self._task, task_vars)
        return t.cast(Json, merge_hash(common, result))

    @property
    def _module(self) -> str:
        return str(self._task.action).rpartition(".")[2].removeprefix("swarm_")

    def _run_with_settings(self, settings: Settings, task_vars: t.Any) -> Json:
        options = module_options(self._module, self._task.args, settings.for_delegate(self._task.delegate_to))
        if self._task.delegate_to == "localhost" and options.get("directory"):
            options["directory"] = parse_path(options["directory"])
        cluster_id = options.pop("escrow_cluster_id", None)
        finds_cluster_id = cluster_id is None and self._module == "unlock_key" and options.keys() & CHANGING_OPTIONS
        if cluster_id:
            result = self._escrowed_call(settings, task_vars, cluster_id).run(options)
        elif finds_cluster_id:
            result = self._run_with_default_escrow(options, settings, task_vars)
        else:
            result = self._execute(options, task_vars)
        if cluster_id or finds_cluster_id or "unlock_keys" in options:
            result.pop("invocation", None)  # it contains the keys
        return result

    def _escrowed_call(self, settings: Settings, task_vars: t.Any, cluster_id: str = "") -> EscrowedCall:
        return EscrowedCall(
            self._module,
            functools.partial(self._execute, task_vars=task_vars),
            escrow_of(self, settings),
            cluster_id,
            check=self._task.check_mode,
            is_async=bool(self._task.async_val),
            no_log=bool(self._task.no_log),
        )

    def _run_with_default_escrow(self, options: Json, settings: Settings, task_vars: t.Any) -> Json:
        """Run swarm_unlock_key with the escrow, if any. Raises SwarmError if that is unusable and the task would change the key."""
        try:
            call = self._escrowed_call(settings, task_vars)
            if call.escrow is not None:
                return call.run_for_own_swarm(options)
        except SwarmError as error:
            if (
                self._task.async_val
                or options.get("rotate")
                or (preview := self._preview(options, task_vars)).get("changed")
            ):
                raise
            settings.warn(f"swarm_unlock_key runs without the escrow: {error.cause}. {error.remedy}".strip())
            return preview
        return self._execute(options, task_vars)

    def _preview(self, options: Json, task_vars: t.Any) -> Json:
        """Run the module in check mode."""
        check_mode = self._task.check_mode
        self._task.check_mode = True
        try:
            return self._execute(options, task_vars)
        finally:
            self._task.check_mode = check_mode

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        """Run the module. A host of the workers' group gets only the keys and tokens that a user's own task names."""
        host = self._task.delegate_to or task_vars.get("inventory_hostname")
        is_ours = bool(ansible_internals.collection_role(self._task))
        has_keys = options.get("unlock_keys") and (
            is_ours or not self._task.args.keys() & {"unlock_key", "unlock_keys"}
        )
        has_token = is_ours and options.get("join_token") and options.get("state") == "manager"
        # bootstrap makes a worker a manager only if bootstrap_manager_count asks for that.
        guards_token = has_token and "bootstrap" not in Settings.of(self, task_vars).roles
        if not (has_keys or guards_token) or not listed_workers.is_distrusted(Settings.of(self, task_vars), host):
            return self._send(options, task_vars)
        if guards_token:
            raise Refused(f"join {host} as a manager", "it is in the workers' group", listed_workers.REMEDY)
        result = self._send({**options, "unlock_keys": []}, task_vars)
        if result.get("error") == WrongKey.kind:
            result["msg"] += f" {host} was given no key, because it is in the workers' group. {listed_workers.REMEDY}."
        return result

    def _send(self, options: Json, task_vars: t.Any) -> Json:
        wrap_async = self._task.async_val and not self._connection.has_native_async
        with pause_garbage_collection(), contextlib.ExitStack() as guards:
            if options.get("unlock_keys") or options.get("return_key"):
                guards.enter_context(ansible_internals.hide_raw_output(self))
            seconds = self._time_limit(options, task_vars)
            if seconds and not self._task.timeout and not self._task.async_val:
                guards.enter_context(self._unreachable_if_frozen(seconds, task_vars))
            result: Json = self._execute_module(module_args=options, task_vars=task_vars, wrap_async=wrap_async)
        if not wrap_async:
            ansible_internals.remove_remote_tmp(self)
        return result

    def _time_limit(self, options: Json, task_vars: t.Any) -> int:
        """Seconds after which the host counts as frozen; 0 if the module may take any time."""
        if self._module != "info":
            return 0
        settle = str(options.get("settle_timeout", 30))  # the module refuses an invalid one at once
        return self._answer_timeout(int(settle) if re.fullmatch(r"\d{1,9}", settle) else 0, task_vars)

    def _answer_timeout(self, wait: int, task_vars: t.Any) -> int:
        # The role health sets its own limit, health_ask_timeout.
        return int(self._templar.template(task_vars.get("__swarm_answer_timeout", 0))) or wait + _SPARE

    @contextlib.contextmanager
    def _unreachable_if_frozen(self, seconds: int, task_vars: t.Any) -> t.Iterator[None]:
        """Report the host as unreachable if it does not answer in time.

        An open ssh connection (ControlPersist) has no timeout, so a frozen host would block the play for ever.
        """
        try:
            with ansible_internals.connection_time_limit(self, seconds):
                yield
        except ansible_internals.ConnectionTimeout:
            host = self._task.delegate_to or task_vars.get("inventory_hostname")
            raise AnsibleConnectionFailure(
                f"{host} accepted the connection, but has not answered for {seconds} seconds: it is frozen, overloaded or "
                "disconnected. Check its console, and restart it if it hangs."
            ) from None
