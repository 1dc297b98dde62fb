# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module: read its options, let it work on this host, and return its result or its error."""

from __future__ import annotations

import functools
import os
import typing as t

from ansible.module_utils.secrets import register_secret

from . import quick_start, say
from .ansible_internals import ParsingModule
from .argspec import checked_arguments
from .encoding import encode
from .engine.activation_guard import ActivationGuard
from .engine.client import Engine
from .engine.survey import DECISIVE
from .errors import SwarmError, Unreachable, Unsettled, failure
from .host.critical import Steps
from .host.daemon import Daemon
from .host.data_root import state_directory
from .host.network.addresses import HostAddress, host_addresses
from .host.runner import Runner
from .host.software.requirements import search_path
from .host.task_files import remove_own_file
from .message_json import pack
from .state.directory import StateDir
from .wait import wait_for


class Host:
    """The context of a module run: its options, and access to this host. Its parts are created on first use.

    Attributes:
        params: The options of the module.
        run: Runs a command and returns (rc, stdout, stderr). Never through a shell.
        check: Whether nothing may be changed.
        hide: Masks a secret in all output.
        warn: Shows a warning to the operator.
        known: The facts gathered so far. They are returned on failure too.
        module: The AnsibleModule.
    """

    module: t.Any = None

    def __init__(
        self,
        params: dict[str, t.Any],
        run: Runner,
        *,
        check: bool,
        hide: t.Callable[[str], None],
        warn: t.Callable[[str], None],
    ) -> None:
        self.params = params
        self.run = run
        self.check = check
        self.hide = hide
        self.warn: t.Callable[[str], None] = lambda text: warn(str(text))  # Ansible takes only a plain string
        self.known: dict[str, t.Any] = {}

    def report(self, result: object) -> None:
        """Add the fields of a type in results/ to the module's result. They are returned even if it fails later."""
        self.known.update(encode(result))

    @functools.cached_property
    def engine(self) -> Engine:
        return Engine.from_params(self.params, guard=ActivationGuard(self.run, self.params))

    @functools.cached_property
    def daemon(self) -> Daemon:
        """The service of the engine."""
        return Daemon(self.run, service=self.params["service_name"])

    @functools.cached_property
    def state(self) -> StateDir:
        """The state directory of the engine, which need not exist."""
        return StateDir(state_directory(self.params, self.engine.root_dir(), self.daemon.definition))

    @functools.cached_property
    def addresses(self) -> list[HostAddress]:
        return host_addresses(self.run)

    @functools.cached_property
    def steps(self) -> Steps:
        """The timed steps of this run. Accessing this property adds them to the module's result."""
        steps = Steps()
        self.known["steps"] = steps.taken
        return steps

    def start_engine(self, *, timeout: float = DECISIVE, unlock_key: str = "") -> None:
        """Start the engine, and wait until it answers, and its manager is unlocked if there is a key.

        Raises DaemonFailed or TimedOut.
        """

        def is_up() -> bool:
            if not unlock_key:
                return bool(self.engine.version())
            self.unlock(unlock_key)
            return self.engine.local_state().state != "locked"

        self.engine.close()
        self.daemon.start()
        wait_for(
            is_up,
            bool,
            attempted="reach the engine after its start",
            timeout=timeout,
            sleep=0.1,
            tolerate=(Unreachable, Unsettled),
            remedy=self.daemon.see_journal,
        )

    def unlock(self, unlock_key: str) -> None:
        """Unlock the manager if it is locked. Without a quorum, it accepts the key but never responds."""
        if unlock_key and self.engine.local_state().state == "locked":
            self.engine.unlock(unlock_key, timeout=5)


def run(work: t.Callable[[Host], object], arguments: dict[str, t.Any], **rules: t.Any) -> None:
    """Run a module.

    Args:
        work: The module's logic, which returns the result. A `diff` in the result is dropped without --diff.
        arguments: Its options, those of argspec.py included.
        rules: Further arguments of AnsibleModule, such as `required_if`.
    """
    quick_start.resume_garbage_collection()
    os.environ["PATH"] = search_path()  # every module finds the programs that prepare has found
    if "client_cert" in arguments:
        rules["required_together"] = [["client_cert", "client_key"]]
    module = ParsingModule(argument_spec=arguments, supports_check_mode=True, **rules)
    if module.task_directory:
        remove_own_file(module.task_directory)  # it has the options, and a killed run would leave it
    host = Host(
        checked_arguments(module), module.run_command, check=module.check_mode, hide=register_secret, warn=module.warn
    )
    host.module = module
    end = module.exit_json
    failure_fields = {}
    try:
        host.report(work(host))
    except SwarmError as error:
        end = module.fail_json
        failure_fields = failure(error)
    except OSError as error:
        remedy = "Check the path, its permissions and the free space, and run again"
        end = module.fail_json
        failure_fields = failure(SwarmError("complete the operation on this host", say.quoted(error), remedy))
    if not module.diff_mode:
        host.known.pop("diff", None)
    end(**pack(encode({**failure_fields, **host.known})))
