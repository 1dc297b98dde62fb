# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module of the same name, and sends it restic if the distribution has none that works."""

from __future__ import annotations

import typing as t

from ansible.plugins.action import normal

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError, failure
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.private_action import PrivateAction
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.restic_release import fetch_restic
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import renders_messages


class ActionModule(PrivateAction, normal.ActionModule):
    """Runs the module, and again with a restic binary if it asks for one. Only the module knows the host's architecture."""

    @renders_messages
    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        source = str(self._task.args.pop("restic_source", None) or "").strip()  # a URL may have a password
        first: Json = super().run(tmp, task_vars)
        if not source or "restic" not in first.get("error_details", {}).get("requirements", ()):
            return first
        try:
            binary = fetch_restic(source, str(self._task.args.get("restic_sha256") or ""), first["machine"])
        except SwarmError as error:
            return {**first, **failure(error)}
        self._task.args["restic_file"] = self._transfer_data(f"{self._make_tmp_path().rstrip('/')}/restic", binary)
        second: Json = super().run(tmp, task_vars)
        done_first = {name: first[name] for name in ("changed", "problems", "environment_changed") if first.get(name)}
        return {**second, **done_first, "packages": sorted({*first["packages"], *second.get("packages", ())})}
