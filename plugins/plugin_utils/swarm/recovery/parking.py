# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the release of parked services, for roles/swarm/tasks/storage.yml and unpark.yml."""

import dataclasses
import typing as t

from ....module_utils import say
from ....module_utils.engine.services.host_storage import HostStorage
from ....module_utils.listing import abridged
from ....module_utils.results.storage_info import StorageInfo
from ....module_utils.results.unpark import UnparkResult
from ....module_utils.workloads.overrides.hold_label import HOLD
from ....module_utils.workloads.overrides.parking_label import GATE
from ....module_utils.workloads.overrides.registry import overrides_of
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import condensed
from ...framework.planning.plan import Plan, Play


@dataclasses.dataclass(kw_only=True)
class StoragePlan(Plan):
    storage: list[HostStorage]  #: for the option host_storage


def collect_storage(play: Play) -> StoragePlan:
    """Collect the results of swarm_storage_info from the hosts that answered."""
    outcomes = play.outcomes("storage", StorageInfo).values()
    return StoragePlan(storage=[outcome.value.storage for outcome in outcomes if outcome.value])


def storage_of(infos: HostInfos) -> dict[str, HostStorage]:
    """Return the storage of each host that has reported it to swarm_info."""
    return {host: info.facts.storage for host, info in infos.items() if info.facts.storage}


def impact_lines(impact: t.Sequence[str], staying: t.Mapping[str, str]) -> list[str]:
    """Condense the impact lines of the tasks that stay with their data into one, so that those which lose it stand out."""
    if len(staying) < 2:
        return list(impact)
    lines = [line for line in impact if line in staying.values()]
    brief = condensed(lines, f"{len(staying)} tasks will stay with their data: {abridged(staying)}")
    return [brief.pop(0) if line in lines else line for line in impact]


def may_need_release(view: HostInfo) -> bool:
    """Whether a swarm may have parked services or held tasks. Only a complete view shows that it has none."""
    workloads = view.facts.workloads
    if workloads is None or not workloads.nodes:
        return True
    labels = (label for place in workloads.nodes for label in place.node.labels)
    has_node_labels = any(label.startswith((GATE, HOLD)) for label in labels)
    return has_node_labels or any(overrides_of(service["Spec"]) for service in workloads.services)


def may_be_held(view: HostInfo) -> bool:
    """Whether a swarm may have held tasks, which a join has to release."""
    workloads = view.facts.workloads
    if workloads is None or not workloads.nodes:
        return True
    has_held_service = any(HOLD in (service["Spec"].get("Labels") or {}) for service in workloads.services)
    return has_held_service or any(HOLD in place.node.labels for place in workloads.nodes)


def still_parked(play: Play) -> list[str]:
    """Return the names of the services that the run could not release."""
    result = play.outcome("unparked", UnparkResult).value
    return sorted({replica.service for replica in result.waiting}) if result else []


def report_lines(play: Play) -> list[str]:
    """Report which services were released and which stay parked."""
    result = play.outcome("unparked", UnparkResult).value
    if result is None:
        return []
    lines = []
    if result.released:
        lines.append(f"{'Will release' if play.check else 'Released'} parked services: {', '.join(result.released)}")
    lines += [say.warning(replica.message) for replica in (*result.started_empty, *result.waiting)]
    if still_parked(play):
        lines.append(
            say.warning(
                t"Still parked: {', '.join(still_parked(play))}. These services start no task without their data. "
                t"Unless a restore waits for your choice, bring back the nodes or the data, and run: {say.playbook('bring_nodes_back')}. "
                t"To start them on empty volumes instead, add {say.options({'swarm_allow_empty_volumes': 'true'})} to that command"
            )
        )
    return lines
