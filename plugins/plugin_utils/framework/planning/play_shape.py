# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts of a user's play run a role, and the keywords with which a role cannot work."""

import dataclasses
import re
import typing as t

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ..runtime import ansible_internals
from ..settings.listed_workers import is_distrusted
from ..settings.resolver import ENTRY, Settings
from ..settings.specs import spec_of

#: These report on the archives of each host, so several hosts cannot share a delegate.
_READING_OWN_ARCHIVES = frozenset({"copy_archive", "verify_backup"})
#: Roles that work on any one host, without comparing it with others.
_SINGLE_HOST_ROLES = _READING_OWN_ARCHIVES | {"remove_points", "schedule"}
#: These do not begin with swarm_info, so they learn that a host is unreachable only from its step.
_WITHOUT_INSPECTION = _SINGLE_HOST_ROLES | {"list_backups", "prepare", "restore_files"}
#: These fail at their end unless they have joined every manager of the inventory.
_JOINING_ROLES = frozenset({"bring_nodes_back", "restore"})
#: These find the hosts to join or to fence by their groups.
_NEEDING_GROUPS = _JOINING_ROLES | {"bootstrap", "move_manager", "recover_quorum"}


def check_groups(settings: Settings) -> None:
    """Warn if a group variable holds a host pattern, or raise Refused if the role depends on the group's members."""
    role = settings.roles[0]
    groups = settings.variables["groups"]
    for default in ("swarm_managers", "swarm_workers"):
        try:
            value = str(settings.get(f"{default}_group"))
        except AnsibleError:  # the plan reports it
            continue
        if value not in groups and (value in groups["all"] or re.search(r"[:,*?~\[]", value)):
            cause = f"{default}_group is the host pattern '{value}', and not a group"
            remedy = f"Put these hosts into one group, as with [{default}:children] in the inventory"
            if role in _NEEDING_GROUPS:
                raise Refused(f"run the role {role}", cause, remedy)
            settings.warn(f"{cause}, which a restore needs. {remedy}.")


def check_keywords(settings: Settings, *, run_once: bool, delegate: str | None) -> None:
    """Raise Refused if the role's tasks have inherited a keyword that would give one host's results to another."""
    role = settings.roles[0]
    attempted = f"run the role {role}"
    if role == "verify_backup" and delegate and is_distrusted(settings, delegate):
        cause = f"with 'delegate_to', the worker {delegate} would get the archive and the unlock key"
        raise Refused(attempted, cause, "Remove 'delegate_to', and name the swarm's hosts in 'hosts'")
    is_alone = len(settings.variables["ansible_play_batch"]) == 1
    if role in _SINGLE_HOST_ROLES and (run_once or is_alone or role not in _READING_OWN_ARCHIVES):
        return
    inherited = []
    if run_once and not is_alone:
        inherited.append("'run_once'")
    if delegate and not (is_alone and delegate == settings.variables["inventory_hostname"]):
        inherited.append("'delegate_to'")
    if inherited:
        keywords = " and ".join(inherited)
        cause = f"with {keywords}, Ansible would pass off the state of one host as that of another"
        remedy = f"Remove {keywords}, and name the swarm's hosts in 'hosts'. The role chooses among them itself"
        raise Refused(attempted, cause, remedy)


def check_ignored_errors(settings: Settings) -> None:
    """Raise Refused if a role that has inherited ignore_errors is confirmed, and so takes destructive steps."""
    role = settings.roles[0]
    variable = f"{role}_confirmed"
    is_confirmed = spec_of(variable) and boolean(settings.get(variable), strict=False)
    if is_confirmed and not settings.variables["ansible_check_mode"]:
        cause = "with 'ignore_errors', Ansible would go on after a safety check has failed"
        remedy = "Remove 'ignore_errors'. To continue the play after a failure, put the role in a block with 'rescue'"
        raise Refused(f"run the role {role}", cause, remedy)


@dataclasses.dataclass(frozen=True)
class Attendance:
    """The hosts of the play that do not run the role."""

    dropped: t.Sequence[str] = ()  #: had failed or were unreachable before it began
    skipped: t.Sequence[str] = ()  #: left out by when or run_once

    @classmethod
    def of(cls, settings: Settings) -> Attendance:
        """Find the hosts that have dropped out or skip the role, by their results of swarm_entry. Outside a role, every host counts."""
        own = settings.variables.get(ENTRY, {})
        if own.get("role") not in settings.roles:
            return cls()
        skipped = []
        for host in settings.variables["ansible_play_batch"]:
            entry = ansible_internals.raw_host_variables(settings.variables, host).get(ENTRY, {})
            if (entry.get("run"), entry.get("host")) != (own["run"], host):
                skipped.append(host)
        return cls(own["dropped"], skipped)

    def without_steps(self, operation: str) -> t.Sequence[str]:
        """Return the hosts that were given no step, because the plan found them unreachable."""
        return () if operation in _WITHOUT_INSPECTION else self.dropped

    def check_managers(self, settings: Settings, hosts: t.Sequence[str]) -> str:
        """Return advice on the managers that the play or a keyword leaves out, for a failed plan; empty if there are none.

        Warns of managers that are in the play but skip the role. Raises Refused if the role would stop halfway for that.
        """
        role = settings.roles[-1] if settings.roles else ""
        if not role or role in _SINGLE_HOST_ROLES:
            return ""
        managers = settings.variables["groups"].get(settings.get("swarm_managers_group"), ())
        if skipped := [host for host in managers if host in self.skipped]:
            cause = f"'when' or 'run_once' leaves out these managers: {abridged(skipped)}"
            remedy = "Remove that keyword, and select the hosts with 'hosts'"
            if role in _JOINING_ROLES and len(hosts) == 1 and boolean(settings.get(f"{role}_join")):
                raise Refused(f"run the role {role}", cause, remedy)
            settings.warn(f"In the role {role}, {cause}. {remedy}.")
            return f"The role's {cause}. {remedy}."
        absent = [host for host in managers if host not in hosts]
        if not absent or settings.variables.get("ansible_limit"):
            return ""
        return f"These managers are not in the play: {abridged(absent)}. Add them to its 'hosts'."
