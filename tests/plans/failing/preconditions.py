# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What must hold before a step that cannot be undone.

Every earlier call in its swarm counts as a precondition, unless this file says why it is none. A new call therefore
starts out as one.
"""

from __future__ import annotations

from fnmatch import fnmatchcase

from cases import RED, archives, out_of_service
from test_plans import Site

from failing.requests import is_key_escrowed
from failing.run import CallRecord

#: The steps that stop, delete, overwrite or force something, or start tasks on data.
IRREVERSIBLE = (
    *("package latest", "swarm_maintenance begun", "swarm_engine restarted", "swarm_engine stopped"),
    *("swarm_ca", "swarm_escrow", "swarm_unlock_key replace", "swarm_unlock_key rotate"),
    *("swarm_data_handover started", "swarm_data_handover stopped"),
    *("swarm_data_move placed", "swarm_data_move vacated"),
    *("swarm_data_restore", "swarm_data_restore cleaned", "swarm_data_restore discarded"),
    *("swarm_data_restore moved", "swarm_data_restore reverted"),
    *("swarm_data_services started", "swarm_data_services stopped", "swarm_recovery_point remove"),
    *("swarm_member absent", "swarm_member manager rejoin", "swarm_member worker rejoin"),
    *("swarm_node absent", "swarm_node drain", "swarm_node worker"),
    *("swarm_bring_back", "swarm_move", "swarm_recover", "swarm_repair", "swarm_restore"),
)
#: One task takes these on several hosts at once.
PARALLEL = (
    *("swarm_engine stopped", "swarm_data_restore", "swarm_data_restore cleaned"),
    *("swarm_data_restore discarded", "swarm_data_restore moved"),
)
REJOINS = "swarm_member * rejoin"
#: Patterns of the playbook, the failed call, and a later step that does not depend on it.
INDEPENDENT = (
    # A swarm is operated although some hosts do not answer. unsafe_state() catches a step that needed the answer.
    ("*", "swarm_info", "*"),
    # Tasks wait for data that was not seen.
    ("*", "swarm_storage_info", "*"),
    # The list of archives, and the diagnosis of health, only add findings and advice.
    *((playbook, "swarm_backup_info manifest", "*") for playbook in ("health", "maintain", "repair")),
    # Beside a recovery point, the archives are listed only to name a newer one.
    *(("restore", call, "*") for call in ("swarm_archive_fetch", "swarm_plan list_backups places")),
    ("health", "preview swarm_repair", "*"),
    # Without a token, swarm_member refuses before the host leaves.
    ("*", "swarm_join_token_info *", REJOINS),
    # Each host joins for itself.
    *(("*", call, REJOINS) for call in ("swarm_member *", "swarm_node", "swarm_hold absent")),
    # A host that has not come back with its own state joins again.
    *(("*", call, REJOINS) for call in ("swarm_engine started", "swarm_unlock", "swarm_reconnect")),
    # Ending the run would bring back no task that has moved. The last check fails for such a task.
    ("move_manager", "swarm_hold after_outage", "*"),
    # Each drain checks where its tasks can go.
    ("drain_managers", "swarm_node drain", "swarm_node drain"),
    # A later call has read the new key and stored it, which unsafe_state() requires.
    *(
        ("*", call, step)
        for call in ("swarm_unlock_key rotate", "escrow_write")
        for step in ("swarm_escrow", "swarm_ca")
    ),
    # A later call has also seen the new raft key of every manager.
    *(("renew_trust", "swarm_unlock_key replace", step) for step in ("swarm_unlock_key *", "swarm_escrow", "swarm_ca")),
    ("renew_trust", "escrow_write", "swarm_unlock_key rotate"),
    # A later inspection has seen the host outside the swarm, which unsafe_state() requires.
    ("remove_node", "swarm_member absent", "swarm_node absent"),
    # The services are stopped already.
    ("restore_data", "swarm_data_restore moved", "swarm_data_services stopped"),
)


class Preconditions:
    """Collects the steps of one run that should not have been taken."""

    def __init__(self, site: Site, playbook: str) -> None:
        self.violations: list[str] = []
        self._site = site
        self._playbook = playbook
        self._swarms = {name: host["cluster"] or RED for name, host in site.world.hosts.items()}

    def check(self, step: CallRecord, failed: CallRecord | None) -> None:
        """Judge a step directly before it is taken."""
        if problem := self.unsafe_state(step):
            self.violations.append(f"{step.kind} on {step.host}, although {problem}")
        if failed and step.kind in IRREVERSIBLE and self._depends_on(step, failed):
            self.violations.append(f"{step.kind} follows on {step.host}")

    def _depends_on(self, step: CallRecord, failed: CallRecord) -> bool:
        if any(
            all(map(fnmatchcase, (self._playbook, failed.kind, step.kind), rule, strict=False)) for rule in INDEPENDENT
        ):
            return False
        if failed.kind == step.kind and failed.host != step.host and step.kind in PARALLEL:
            return False
        if failed.kind == "command":  # a host that cannot download its packages is left out
            return step.host == failed.host and step.module != "swarm_maintenance"
        if failed.kind == "preview swarm_data_move inspected" and failed.options["side"] == "target":
            return step.host == failed.host and step.module == "swarm_data_move"  # another target is chosen
        if failed.kind == "swarm_repair" and self._site.world.hosts[failed.host]["group"] == "swarm_workers":
            return False  # it joins again, and no manager needs it
        is_for_all = failed.host == "localhost" or (failed.module == "swarm_plan" and " host_" not in failed.kind)
        return is_for_all or self._swarms[failed.host] == self._swarms[step.host]

    def unsafe_state(self, step: CallRecord) -> str:
        """Why the state of the world forbids a step; empty if it does not."""
        world = self._site.world
        host = world.hosts.get(step.host)
        if not host or not host["cluster"]:
            return ""
        voters = {world.host_of(node) for node, is_up in world.members(host["cluster"]).items() if is_up}
        if self._playbook == "maintain":
            return self._unsafe_maintenance(step)
        if step.kind in ("swarm_member absent", "swarm_member manager rejoin") and step.host in voters:
            return "it still votes"
        if step.kind == "swarm_node absent" and world.is_up(step.options["node"]):
            return "that node is up"
        if step.kind == "swarm_recover" and voters - {step.host} and not world.has_quorum(host["cluster"]):
            return "other managers run"
        uses_key = step.kind in ("swarm_unlock_key rotate", "swarm_escrow", "swarm_ca") and world.key(step.host)
        if uses_key and not is_key_escrowed(self._site):
            return "the escrow lacks the current key"
        return ""

    def _unsafe_maintenance(self, step: CallRecord) -> str:
        host = self._site.world.hosts[step.host]
        is_restart = step.kind == "swarm_engine current" and host["version"] != host["installed"]
        if not is_restart and step.kind not in ("package latest", "swarm_engine restarted"):
            return ""
        if step.host not in out_of_service(self._site):
            return "it is in service"
        if not any(archives(self._site, name) for name, swarm in self._swarms.items() if swarm == host["cluster"]):
            return "its swarm has no backup"
        return ""
