# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the escrow of unlock keys on the controller; documented as the module of the same name."""

from __future__ import annotations

import typing as t

from ansible.errors import AnsibleActionFail
from ansible.module_utils.secrets import register_secret
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import BadEscrow, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.keys import parse_unlock_keys
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.results.escrow import EscrowResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.confirmation import run_guarded
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow import Escrow, escrow_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow_entries import merge_entries
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings

ARGUMENTS: dict[str, t.Any] = {
    "cluster_id": {"type": "str"},
    "keys": {"type": "list", "elements": "str", "default": [], "no_log": True},
    "entries": {"type": "list", "elements": "dict", "default": []},
    "retire": {"type": "list", "elements": "str", "default": []},
    "return_keys": {"type": "bool", "default": False, "no_log": False},
}


class ActionModule(ActionBase):
    """Adds, retires and lists the unlock keys of the escrow, on the controller and without a connection."""

    _requires_connection = False

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> dict[str, t.Any]:
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        settings = Settings.of(self, task_vars)
        return {**result, **run_guarded(self._task, settings, lambda: self._use_escrow(settings))}

    def _use_escrow(self, settings: Settings) -> dict[str, t.Any]:
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        if args["return_keys"] and not self._task.no_log:
            raise AnsibleActionFail("return_keys returns unlock keys: set no_log to true for this task")
        if (args["keys"] or args["retire"]) and not args["cluster_id"]:
            raise AnsibleActionFail("keys belong to a swarm: set cluster_id, as swarm_info returns it")
        try:
            args["keys"] = parse_unlock_keys(self._task.args.get("keys") or [])  # as typed: Ansible has split at commas
            escrow = escrow_of(self, settings)
            changed = self._change(escrow, args)
            entries = escrow.entries(args["cluster_id"] or "") if escrow else None
        except SwarmError as error:
            return failure(error)
        for entry in entries or ():
            register_secret(entry.key)
        shown = None if entries is None else [entry.as_result(with_key=args["return_keys"]) for entry in entries]
        return encode(EscrowResult(changed=changed, entries=shown))

    def _change(self, escrow: Escrow | None, args: dict[str, t.Any]) -> bool:
        """Put the task's keys into the escrow, and retire those in `retire`. Return whether the escrow changed."""
        if not args["keys"] and not args["retire"] and not args.get("entries"):
            return False
        if escrow is None:
            raise BadEscrow(
                "write the escrow", "no escrow is configured", "Set swarm_escrow_file or swarm_escrow_program"
            )
        check = bool(self._task.check_mode)
        entries = merge_entries([], args.get("entries", []))
        imported = bool(entries) and escrow.import_entries(entries, check=check)
        added = escrow.add(args["cluster_id"], args["keys"], check=check)
        retired = escrow.retire(args["cluster_id"], parse_list(args["retire"], names=True), check=check)
        return imported or added or retired
