# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs swarm_data_move: prints the progress of a copy, and relays its TLS stream if the nodes cannot reach each other."""

from __future__ import annotations

import contextlib
import ipaddress
import time
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.address import LOOPBACK
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.listing import size_text
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.module_action import ModuleAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.console import print_line
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import forward

_RELAY = "relay the data through the controller"
_OPEN_A_PORT = "Open a TCP port from the target to the source, and name it in move_data_port"
#: Seconds for a call that neither waits for containers nor walks a tree: its own wait, the data lock, and a busy host.
_PROMPT = 120
#: Seconds for one that measures or removes a tree, or pulls an image.
_SLOW = 7200


class ActionModule(ModuleAction):
    """Runs one step of swarm_data_move with a time limit.

    Services are stopped during most steps, so a host that has lost its power must not block the run.
    """

    _supports_async = False

    def _time_limit(self, options: Json, task_vars: t.Any) -> int:
        if options.get("state") in ("inspected", "prepared", "cleaned"):
            return _SLOW
        waits = options.get("state") in ("vacated", "placed", "withdrawn", "reinstated")
        return _PROMPT + (_wait_timeout(options) if waits else 0)

    def _execute(self, options: Json, task_vars: t.Any) -> Json:
        state = options.get("state")
        if state == "relayed":
            return self._open_relay(options)
        if state in ("copied", "verified") and not self._task.check_mode:
            return self._copy(options, task_vars)
        if state in ("closed", "cleaned") and options.get("relay") and not self._task.check_mode:
            forward.close_relay(self._connection, options["relay"])
        return super()._execute(options, task_vars)

    @property
    def _is_controller(self) -> bool:
        return forward.is_controller(self._connection, _RELAY, _OPEN_A_PORT)

    def _open_relay(self, options: Json) -> Json:
        name = "local"
        (address, port) = _endpoint(options)
        if not self._is_controller and not self._task.check_mode:
            idle_timeout = 2 * _PROMPT + _wait_timeout(options)
            name, port = forward.open_relay(self._connection, address, port, idle_timeout=idle_timeout)
            address = LOOPBACK
        self._say(f"The data will pass through the controller. For a direct copy: {_OPEN_A_PORT}")
        return {"changed": False, "done": True, "relay": name, "address": address, "port": port}

    def _copy(self, options: Json, task_vars: t.Any) -> Json:
        with contextlib.ExitStack() as stack:
            if options.get("relay") and not self._is_controller:
                address, port = _endpoint(options)
                try:
                    port = stack.enter_context(forward.forward_port(self._connection, port, address))
                except Refused as error:
                    raise Refused(_RELAY, error.cause, f"{_OPEN_A_PORT}. Or set AllowTcpForwarding yes") from error
                options = {**options, "address": LOOPBACK, "port": port}
            began = time.monotonic()
            result = super()._execute(options, task_vars)
            while progress := result.get("progress"):
                self._say(
                    f"{progress['activity']}: {size_text(progress['copied'])} after {time.monotonic() - began:.0f} s"
                )
                result = super()._execute({**options, "follow": True}, task_vars)
        return result

    def _say(self, line: str) -> None:
        if not self._task.no_log:
            print_line(self._display, f"  {line}")


def _wait_timeout(options: Json) -> int:
    given = str(options.get("wait_timeout"))  # the module refuses an invalid one at once
    return min(int(given), 86400) if given.isdecimal() else 120


def _endpoint(options: Json) -> tuple[str, int]:
    """Return the validated address and port that a node has reported. They become arguments of ssh."""
    try:
        return str(ipaddress.ip_address(options["address"])), int(options["port"])
    except (KeyError, TypeError, ValueError) as error:
        raise Refused(_RELAY, "address and port are missing or malformed", "Pass those of the source") from error
