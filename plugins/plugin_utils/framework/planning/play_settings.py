# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a planning phase the settings of its hosts."""

import dataclasses
import functools
import typing as t

from ansible.errors import AnsibleError

from ....module_utils.encoding import Json
from ....module_utils.errors import Refused, SwarmError
from ..settings.host_settings import SettingsReader
from ..settings.persistence import warn_of_volatile_output
from ..settings.resolver import ENTRY, Settings
from ..settings.specs import SHARED_ROLE, options_of
from ..settings.swarm_settings import PlaySettings
from .plan import Play, RawResult
from .planner import PlannerPhase, Subject


def read_settings(operation: str, phase: PlannerPhase, settings: Settings, hosts: t.Mapping[str, Json]) -> PlaySettings:
    """Read the variables of the operation and of the site for the hosts, given with their inventory variables.

    Some shared variables are read only for the phases that need them, because they may be in a vault. Keys are never
    read. Raises Refused if no host has usable settings.
    """
    planning_host = settings.variables["inventory_hostname"]
    entry = settings.variables.get(ENTRY, {})
    if entry.get("role") in settings.roles:  # a host that did not enter the role lacks the defaults of its wrapper
        hosts = {host: known for host, known in hosts.items() if known.get(ENTRY, {}).get("run") == entry["run"]}
    compared = options_of(SHARED_ROLE, *phase.compared) if phase.compared and len(hosts) > 1 else {}
    specs = {**options_of(SHARED_ROLE, "main", *phase.settings), **compared, **options_of(operation, "main")}
    reader = SettingsReader(
        settings.for_host(planning_host), {name: spec for name, spec in specs.items() if not spec.get("no_log")}
    )
    by_host = {}
    for host in hosts or [planning_host]:
        own = settings.for_host(host)
        by_host[host] = reader.read(own, hosts.get(host, {}))
        if not by_host[host].errors:
            warn_of_volatile_output(own, operation)
    read = functools.cache(functools.partial(_read_variable, settings))
    found = PlaySettings(operation, by_host, settings.warn, compared, read=read)
    if all(own.errors for own in by_host.values()):
        found.require_valid(found.of(by_host))
    return found


def _read_variable(settings: Settings, host: str, name: str) -> t.Any:
    try:
        return settings.for_host(host).get(name)
    except AnsibleError:  # its text can quote a secret
        raise Refused(f"read {name} of {host}", "it cannot be rendered or decrypted") from None


def _require_one_target(settings: PlaySettings) -> None:
    """Raise Refused if several swarms name their own target, such as restore_host. Only one of them would be served."""
    for name in (f"{settings.operation}_{option}" for option in ("host", "hosts", "node")):
        if naming := [host for host, own in settings.hosts.items() if own.is_manager and name in own.custom]:
            settings.require_agreement(settings.of(naming), (name,))


def for_subject(play: Play, subject: Subject, results: t.Mapping[str, t.Mapping[str, RawResult]]) -> Play:
    """Return the play with the settings of the swarm that the operation works on. Raises Refused."""
    if play.settings is None or len(play.settings.hosts) == 1:
        return play
    _require_one_target(play.settings)
    try:
        hosts = play.settings.hosts.keys() & subject.hosts(
            dataclasses.replace(play, task_results=results, ignored=None)
        )
    except SwarmError:  # the phase explains why it finds no swarm
        return play
    if not hosts:
        return play
    play.settings.lend_to_outsiders(play.settings.of(hosts))
    return play.adopt_settings(hosts, must_agree=True)
