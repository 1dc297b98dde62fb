# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore a lost swarm from an archive on one host, and bring the other nodes back."""

from __future__ import annotations

import dataclasses
import os
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import OMIT_NONE
from ansible_collections.quorate.swarm.plugins.module_utils.engine.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import (
    ArchivedSpecs,
    ArchiveInfo,
    BackupInfo,
    ReachedPoint,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.history import HistoryResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.manifest import Manifest
from ansible_collections.quorate.swarm.plugins.module_utils.results.restore import (
    ArchivedSwarm,
    CompletedRestore,
    RestoreFailure,
    RestoreResult,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import Step
from ansible_collections.quorate.swarm.plugins.module_utils.state.network_settings import NetworkSettings
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_settings import NodeSettings
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications import network
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.check import Expected
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.data import LEFT_DATA
from ansible_collections.quorate.swarm.plugins.plugin_utils.applications.phases import (
    ApplicationsPlan,
    add_application_check,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.commands import needs_service_environment
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.lost_swarm import (
    DataPlan,
    DataRestored,
    chosen_point,
    data_problems,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.health.queries import unmet_expectations
from ansible_collections.quorate.swarm.plugins.plugin_utils.nodes import joining
from ansible_collections.quorate.swarm.plugins.plugin_utils.nodes.manager_addresses import kind_of, recorded_address
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning import host_names
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.restore import RestoreOptions
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.outcome import Outcome
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.plan import Json, Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.planner import Planner
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import LEADERLESS, swarms_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.timeline import Phase, timeline
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery import fencing, merged_nodes, parking, replacements
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.engine_starts import running_managers
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.gossip import MAY_RESTART
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.phases import previewed_changes, rejoin_phases
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.rejoin_report import final_view, report_rejoins
from ansible_collections.quorate.swarm.plugins.plugin_utils.recovery.swarm_status import Baseline, object_names
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.module_options import as_typed

PLANNER = Planner(settings=["data"])
#: Stands for the ID of a swarm where all keys of the escrow are tried.
ANY = "any"
_RENEW = "ansible-playbook quorate.swarm.renew_trust -e renew_trust_older_than=0 -e renew_trust_confirmed=true"
_TRUST_NOTICE = (
    f"The archive brings back its root CA and join tokens. If you rotated them since, run after the restore: {_RENEW}"
)
#: Fields of a service that a restore changes itself, to keep tasks on their nodes.
_PLACEMENT_FIELDS = ("constraints", "platforms", "force_update", "order")
#: The labels that mark a temporary placement, which changes the update settings too.
_OWN_LABELS = "labels.quorate.swarm."


@dataclasses.dataclass(kw_only=True)
class LostSwarms(Plan):
    swarms: list[str]  #: the cluster IDs that a recovery point may have; empty for any


@dataclasses.dataclass(kw_only=True)
class RestoreRequest(Plan):
    """The validated options, as the tasks need them."""

    host: str
    level: t.Literal["manifest", "raft"] = "manifest"  #: how deeply the archive is read
    keys_of: str = ""  #: the swarm whose escrowed keys are tried for that
    read_specs: bool = False  #: whether the plan needs the specs of the archive's nodes and services
    expect: list[Json]  #: swarm_expect
    tries: int  #: how often the expectations are polled
    lost_swarms: list[str]  #: the cluster IDs that C(latest) may refer to
    network: NetworkSettings  #: what the inventory gives the host
    recovery_point: str = ""  #: its ID
    storage: list[HostStorage] = dataclasses.field(default_factory=list)  #: what the hosts have now


@dataclasses.dataclass(kw_only=True)
class Comparison(Plan):
    """How the host relates to the archive."""

    cluster_id: str = ANY  #: of the archive
    verify: bool = True  #: false if the host already runs the archived swarm
    unlock: bool = False  #: whether the host is locked, and an earlier run may have restored it
    tidy: bool = False  #: whether to clean up after an earlier run
    preview: bool = False  #: whether the plan needs to know what bringing the other nodes back would change
    check_point: bool = False  #: whether to compare the running swarm with restore_at before a plan that ends the run
    successors: dict[str, list[str]] = dataclasses.field(default_factory=dict)  #: the nodes that each host replaces
    hostnames: dict[str, str] = dataclasses.field(default_factory=dict)  #: their new host names, by node ID
    merged: dict[str, NodeSettings] = dataclasses.field(default_factory=dict)  #: for hosts that replace several
    lost_nodes: list[str] = dataclasses.field(default_factory=list)  #: IDs of the nodes that cannot come back
    data: DataPlan = dataclasses.field(default_factory=DataPlan)
    storage: list[HostStorage] = dataclasses.field(default_factory=list)  #: what the hosts will have with that data


@dataclasses.dataclass(kw_only=True)
class RestorePlan(Plan):
    cluster_id: str
    through: str  #: the manager that the other nodes join; empty if check mode leaves it unrestored
    restore: bool = False  #: whether the archive is applied now
    restore_data: bool = False  #: whether data is restored before that
    tidy: bool  #: whether to clean up after an earlier run
    check_point: bool = False  #: whether to compare the running swarm with restore_at
    rotate: dict[str, str | None]  #: the fingerprint of the unlock key to replace, by cluster ID
    trust: list[str] = dataclasses.field(default_factory=list)  #: warnings of revoked credentials, for the report


@dataclasses.dataclass(frozen=True)
class RestoreStats:
    """The statistic quorate_restore."""

    good: bool
    parked: list[str]
    restored: bool
    cluster_id: str
    host: str
    archive: str
    point: ReachedPoint | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    recovery_point: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(kw_only=True)
class RestoreReport(Plan):
    stats: RestoreStats | None = None
    rotate: bool  #: whether the unlock key is rotated next


def _options(play: Play) -> RestoreOptions:
    return play.options_for(RestoreOptions)


def _host(play: Play) -> str:
    """The host to restore on: restore_host, the only host of the play, or the one that replaces the archived manager."""
    if request := play.outcome("begin", RestoreRequest).value:
        return request.host
    in_play = [host for host in play.hosts if host not in play.delegates]
    if not _options(play).host and len(in_play) == 1:
        return in_play[0]
    if not _options(play).host and (chosen := chosen_point(play)):
        return replacements.first_manager(play, chosen.point)
    return host_names.matching([_options(play).host.strip()], in_play)[0]


@PLANNER.phase()
def mark(play: Play) -> Plan:
    """Decide nothing: the time of this plan starts a phase of the timeline."""
    return Plan()


@PLANNER.phase(required=["__restore_info"], ignored=["__restore_begin", "__restore_point"])
def lost(play: Play) -> LostSwarms:
    """Name the swarms that the recovery point may belong to."""
    return LostSwarms(swarms=_lost_swarms(play))


@PLANNER.phase(required=["__restore_info", "__restore_point"], ignored=["__restore_begin"])
def begin(play: Play) -> RestoreRequest:
    """Validate the options before the archive is fetched."""
    options, site, host = _options(play), play.site, _host(play)
    if problem := _host_problem(play, host):
        remedy = "Set restore_host to the inventory host that will be the first manager"
        raise Refused("restore a swarm", problem, remedy)
    chosen = chosen_point(play)
    if not site.swarm_archive and not chosen:
        remedy = "Set swarm_archive, or swarm_recovery_point to restore the data too"
        raise Refused("restore a swarm", "no archive is named", remedy)
    unmet_expectations({}, site.swarm_expect)  # raises if they are malformed
    request = RestoreRequest(
        host=host,
        expect=site.swarm_expect,
        tries=max(1, (site.swarm_wait_timeout or 120) // 3),
        lost_swarms=_lost_swarms(play),
        network=joining.inventory_network(play, host, play.address_of(host)),
        recovery_point=chosen.point.id if chosen else "",
        storage=list(parking.storage_of(play.infos).values()),
    )
    request.read_specs = bool(options.nodes) or (chosen is not None and needs_service_environment(chosen.point))
    # Without a manifest, the raft store has the same facts. Its swarm is not known yet.
    if request.read_specs or options.allow_missing_manifest:
        request.level, request.keys_of = "raft", ANY
    return request


def _host_problem(play: Play, host: str) -> str:
    if not host:
        return "no host is named"
    if host not in play.infos or host in play.delegates:
        return f"{host} is not a manager or worker of this run"
    return f"{host}: {play.infos[host].why}" if play.infos[host].is_silent else ""


def _lost_swarms(play: Play) -> list[str]:
    """The swarms that C(latest) may refer to: that of restore_host, else those of other hosts that have no quorum."""
    own = play.infos[_host(play)].cluster_id if _host(play) in play.infos else ""
    if own and not _options(play).allow_other_cluster:
        return [own]
    return [swarm.cluster_id for swarm in swarms_of(play.infos) if not swarm.host and swarm.cluster_id != own]


@PLANNER.phase(required=["__restore_info", "__restore_point", "__restore_begin", "__restore_archive"])
def compare(play: Play) -> Comparison:
    """Check whether the host already is the archived manager, so that there is nothing to restore."""
    options, host, archive = _options(play), _host(play), _archive(play)
    request = play.outcome("begin", RestoreRequest).value
    if archive.error == "wrong_key" or (request and request.read_specs and not archive.good):
        return Comparison(failures=[as_typed(archive.problem or "", "restore")])
    manifest = archive.manifest
    if manifest is None:
        return Comparison()
    cluster = manifest.cluster.id
    comparison = Comparison(cluster_id=cluster, lines=[f"Archive {_archive_name(play)} of swarm {cluster}"])
    _add_replacements(comparison, play, manifest)
    comparison.lost_nodes = _lost_nodes(play, manifest, comparison.successors)
    if options.replace_state:
        return comparison
    info = play.everybody()[host]
    is_same = info.cluster_id == cluster and (options.move_address or info.node_id == manifest.node.id)
    if info.state == "manager" and is_same:
        comparison.lines.append(
            f"{host} belongs to this swarm or has been restored already, so the archive will NOT be applied. To replace the "
            "current state with it, add -e restore_replace_state=true"
        )
        comparison.verify, comparison.tidy = False, True
        comparison.failures += _address_failures(play, host)
    comparison.unlock = info.state == "locked" and is_same
    is_running = info.cluster_id == cluster and info.state in ("manager", *LEADERLESS)
    comparison.preview = is_running and play.needs_confirmation
    comparison.check_point = comparison.preview and info.state == "manager" and bool(options.at)
    if comparison.unlock and play.needs_confirmation:  # the checks that follow depend on its state once it is unlocked
        comparison.lines.append(f"Will unlock {host}, if a key matches")
        comparison.intent = (
            f"{host} is a locked manager of this swarm, and will be unlocked. Its state will be kept, unless it has no "
            "quorum and equals the archive. Then the run will bring the other nodes back, and may rotate the unlock key. "
            "For the full plan, run quorate.swarm.unlock first."
        )
    return comparison


def _add_replacements(comparison: Comparison, play: Play, manifest: Manifest) -> None:
    """Decide which hosts replace lost nodes, and which data they get."""
    chosen = chosen_point(play)
    if not chosen and not _options(play).nodes:
        return
    succession = replacements.succession_of(play, _host(play), manifest, chosen.point if chosen else None)
    comparison.successors, comparison.hostnames = succession.replaced_by(), succession.renamed()
    comparison.lines += succession.lines()
    specs = _archive(play).specs
    if specs:
        _add_merged_nodes(comparison, play, specs)
    if chosen:
        node_ids = {host: info.node_id for host, info in play.infos.items() if info.cluster_id == manifest.cluster.id}
        node_ids[_host(play)] = manifest.node.id
        environments = specs.data_environments if specs else None
        comparison.data = DataPlan.of(play, chosen, succession, node_ids, environments=environments)
        comparison.storage = [
            comparison.data.added_to(host, each) for host, each in parking.storage_of(play.infos).items()
        ]


def _lost_nodes(play: Play, manifest: Manifest, successors: t.Mapping[str, list[str]]) -> list[str]:
    """The archived nodes that no host is any more, and whose successor or namesake is in no swarm."""
    infos = play.everybody()
    fresh = {host: info for host, info in infos.items() if info.state == "inactive"}
    names = {info.hostname for info in fresh.values()}
    replaced = {node_id for host in fresh for node_id in successors.get(host, ())}
    replaced.update(node.id for node in manifest.inventory.nodes if node.hostname in names)
    return sorted(replaced.difference(info.node_id for info in infos.values()))


def _add_merged_nodes(comparison: Comparison, play: Play, specs: ArchivedSpecs) -> None:
    """Give a host that replaces several nodes the labels of all. Raises Refused if they conflict."""
    for host, node_ids in comparison.successors.items():
        settings = merged_nodes.settings_for(play, host, (node for node in specs.nodes if node.id in node_ids))
        if settings:
            comparison.merged[host] = settings
            comparison.lines.append(merged_nodes.describe(host, settings))


def _address_failures(play: Play, host: str) -> list[str]:
    """No manager may join one that runs with another host's address."""
    info = play.everybody()[host]
    address = recorded_address(info)
    if info.facts.addresses is None or kind_of(info, address, play.address_of(host)) != "none":
        return []
    return [
        f"{host} runs this swarm with the raft address {address}, which does not lead to it. Run "
        "quorate.swarm.move_manager first, or replace its state with -e restore_replace_state=true."
    ]


def _archive(play: Play) -> ArchiveInfo:
    found = play.outcome("archive", BackupInfo).value
    if found is None or not found.archives:
        raise Refused("read the archive", f"{_host(play)} has not answered", "Run again")
    return found.archives[0]


def _archive_name(play: Play) -> str:
    """The archive as the operator named it, with C(latest) resolved."""
    given = play.site.swarm_archive
    return os.path.basename(_archive(play).path) if given in ("", "latest") else given


@PLANNER.phase(
    required=["__restore_info", "__restore_begin", "__restore_archive", "__restore_compare", "__restore_checked"],
    optional=["__swarm_data_checked", "__swarm_returning"],
)
def plan(play: Play) -> RestorePlan:
    """Check that the archive can be restored, and that no other manager of its swarm can be running."""
    comparison = play.required("compare", Comparison)
    restore = RestorePlan(
        cluster_id=comparison.cluster_id,
        through=_host(play),
        tidy=comparison.tidy,
        rotate=_keys_to_rotate(play, comparison),
    )
    if comparison.verify:
        checked = play.outcome("checked", RestoreResult)
        # The task has failed_when: false, so only its message shows a refusal.
        if checked.message or checked.value is None:
            _add_refusal(restore, play, checked)
        else:
            _add_restore(restore, play, checked.value)
    if not restore.intent and not restore.failures and play.needs_confirmation:
        _add_completion(restore, play)
    restore.check_point = restore.tidy and bool(_options(play).at)
    _add_data(restore, play, comparison.data)
    return restore


def _add_completion(restore: RestorePlan, play: Play) -> None:
    """Describe the steps that remain for a swarm that already runs on the host."""
    restore.lines += previewed_changes(play)
    if restore.rotate:
        restore.lines.append(
            "Will rotate the unlock key if it is still that of the archive. Copies of it outside the escrow will then no "
            "longer unlock the managers"
        )
    restore.intent = (
        f"The run will keep the state of {_host(play)}, and complete the restore of swarm {restore.cluster_id}: remove "
        "the leftovers of an interrupted run, and bring missing nodes and parked services back. "
        f"{MAY_RESTART}"
    )


def _add_data(restore: RestorePlan, play: Play, data: DataPlan) -> None:
    checked = data.checked(play)
    restore.lines = [*checked.lines, *restore.lines]
    restore.failures += checked.failures
    if data.has_work(play):
        restore.restore_data = not play.check
        restore.intent = f"{restore.intent} The data above will be restored first.".strip()


@PLANNER.phase(required=["__restore_compare", "__swarm_data_restored"])
def data_restored(play: Play) -> DataRestored:
    """Report the restored data. A host that fails ends the run; a single copy that fails is left to the report."""
    return play.required("compare", Comparison).data.restored(play)


def _keys_to_rotate(play: Play, comparison: Comparison) -> dict[str, str | None]:
    options, manifest = _options(play), _archive(play).manifest
    if not (manifest and manifest.autolock and options.rotate_unlock_key and play.has_escrow) or play.check:
        return {}
    if options.at and comparison.verify:  # an earlier point in time may have another key than the archive
        return {manifest.cluster.id: ""}
    return {manifest.cluster.id: manifest.unlock_key_fingerprint}


def _add_refusal(restore: RestorePlan, play: Play, checked: Outcome[RestoreResult]) -> None:
    """Fail with the obstacles of all hosts, unless the module refused because an earlier run has restored the host."""
    host, failure = _host(play), checked.read_as(RestoreFailure)
    state = failure.error_details.state
    if _was_restored(play, restore.cluster_id, state):
        restore.tidy = state == "manager"
        restore.lines.append(f"{host} has been restored already, and must reconnect to the other managers")
    else:
        restore.failures.append(checked.message or f"{host}: the host cannot be reached")
        if failure.managers is not None:
            swarm = checked.read_as(ArchivedSwarm)
            if reasons := _fence(play, swarm).reasons:
                restore.failures.append(str(_not_fenced(swarm, reasons)))


def _was_restored(play: Play, cluster_id: str, state: str | None) -> bool:
    """Whether an earlier run has restored a host that was locked, or has no quorum yet.

    Such a host lacks its quorum only while it waits for a newly joined manager, which the archive does not list.
    """
    host, infos, manifest = _host(play), play.everybody(), _archive(play).manifest
    if manifest is None or _options(play).replace_state or infos[host].cluster_id != cluster_id:
        return False
    archived = {node.id for node in manifest.inventory.nodes}
    joined = {info.node_id for other, info in infos.items() if other != host} - archived
    return state == "manager" or (state in LEADERLESS and not joined.isdisjoint(infos[host].known_managers))


def _add_restore(restore: RestorePlan, play: Play, checked: RestoreResult) -> None:
    fence = _fence(play, checked)
    if fence.reasons:
        raise _not_fenced(checked, fence.reasons)
    restore.cluster_id, restore.trust = checked.cluster_id, _trust_lines(play, checked)
    restore.lines += [
        f"verified as stopped or outside this swarm: {', '.join(fence.stopped) or 'no other host'}",
        f"declared lost: {', '.join(fence.lost) or 'none'}",
        *(checked.point.summary if checked.point else ()),
        *checked.impact,
        *(restore.trust or [_TRUST_NOTICE]),
    ]
    restore.intent = _intent(play, checked)
    if play.check:
        restore.through = ""
    else:
        restore.restore = True


def _fence(play: Play, checked: ArchivedSwarm) -> fencing.Fence:
    """Check that every other manager is verified as stopped, or declared lost."""
    options, host, workers = _options(play), _host(play), play.latest("swarm_workers_group")
    # A worker of the inventory may still run as a manager.
    running = {other: workers[other] for other in running_managers(workers, checked.cluster_id)}
    for other, info in workers.items():  # or start as one at any time, through its socket
        if info.facts.engine.active_units and info.state_directory.role == "manager":
            running[other] = info
    # At another address, the archived manager was another host, unless its state is on this disk.
    is_other = checked.moved_from is not None and play.everybody()[host].node_id != checked.node_id
    # No other manager can run at the address that this one moves to.
    elsewhere = [each for each in checked.managers if each.id == checked.node_id or each.address != checked.address]
    return fencing.fence_plan(
        {**running, **play.latest("swarm_managers_group")},
        target=host,
        cluster_id=checked.cluster_id,
        node_id="" if is_other else checked.node_id,
        managers=[fencing.KnownNode(manager.id, manager.hostname, manager.address) for manager in elsewhere],
        peers={peer.address: peer.state for peer in checked.peers},
        lost=options.lost_managers,
        variable="restore_lost_managers",
    )


def _not_fenced(swarm: ArchivedSwarm, reasons: t.Sequence[str]) -> Refused:
    cause = "another manager may be alive, which would cause a split brain and lose writes"
    return Refused(f"restore swarm {swarm.cluster_id}", ". ".join([cause, *reasons]), "Nothing was changed")


def _intent(play: Play, checked: RestoreResult) -> str:
    options, host = _options(play), _host(play)
    when = f"at {checked.manifest.created}" if checked.manifest.created else "when the archive was made"
    if checked.point:
        when = f"at raft log entry {checked.point.index} (restore_at: {options.at})"
    steps = [f"The restore will make {host} the first manager of swarm {checked.cluster_id} as it was {when}"]
    if play.everybody()[host].state != "inactive":
        steps.append("quarantine the existing swarm state")
    if checked.moved_from:
        steps.append(f"change the manager's address from {checked.moved_from} to {checked.address}")
    others = "bring the managers and workers of the inventory back" if options.join else "join no further host"
    workers = [info for info in play.latest("swarm_workers_group").values() if info.cluster_id == checked.cluster_id]
    sentences = [f"{', '.join(steps)}, and {others}."]
    if workers and checked.moved_from:
        sentences.append("Surviving workers may need an engine restart to learn that address.")
    if workers:
        sentences.append(MAY_RESTART)
    return " ".join(sentences)


def _trust_lines(play: Play, restored: RestoreResult) -> list[str]:
    """Warn about revoked credentials that are valid again, from a result of swarm_restore and the hosts before the restore."""
    manifest = _archive(play).manifest
    archived_ca = manifest.cluster.root_ca_sha256 if manifest else None
    with_other_ca = [
        host
        for host, info in play.infos.items()
        if info.cluster_id == restored.cluster_id and info.state_directory.root_ca_sha256 not in (None, archived_ca)
    ]
    if archived_ca and with_other_ca:
        revoked = f"a revoked root CA and its join tokens (another root CA was found on {', '.join(with_other_ca)})"
    elif restored.revoked_join_tokens:
        revoked = " and ".join(f"a revoked {role} join token" for role in restored.revoked_join_tokens)
    else:
        return []
    return [
        f"WARNING: the archive brings back {revoked}. Whoever has such a token can join. Run after the restore: {_RENEW}"
    ]


@PLANNER.phase(required=["__restore_begin", "__restore_differences"])
def resume(play: Play) -> Plan:
    """Refuse to take a running swarm for the result of an earlier run, unless it has the objects of restore_at."""
    different = [
        f"{event.kind[:-1]} {event.name}"
        for event in play.required("differences", HistoryResult).events
        if event.action != "update" or not _is_placement(event.changes or ())
    ]
    if different:
        raise Refused(
            f"restore the swarm to '{_options(play).at}'",
            f"{_host(play)} already runs this swarm, which differs from that point in: {', '.join(different)}",
            "Add -e restore_replace_state=true to replace its state, or omit restore_at to only bring the other nodes back",
        )
    return Plan(
        lines=[f"Apart from task placement, the services, networks, secrets and configs match '{_options(play).at}'"]
    )


def _is_placement(fields: t.Collection[str]) -> bool:
    """Whether a restore may have changed these fields of a service itself."""
    is_temporary = any(field.startswith(_OWN_LABELS) for field in fields)
    own = (*_PLACEMENT_FIELDS, _OWN_LABELS, "update.") if is_temporary else _PLACEMENT_FIELDS
    return all(field.startswith(own) for field in fields)


def expected_applications(play: Play) -> Expected:
    """Expect what ran in the archive to run, and the nodes to reach each other. A later run only adds the latter."""
    result = play.outcome("result", CompletedRestore).value
    incomplete = result.incomplete_services if result else ()
    kinds = [*network.OF_THE_GOSSIP, LEFT_DATA]
    if network.is_in_use(play.host_infos("now_running")):
        kinds += [network.GOSSIP_BLOCKED, network.UNREACHABLE]
    return Expected(
        before="",
        swarms=[play.required("plan", RestorePlan).cluster_id],
        all_services=result is not None and _options(play).join,
        kinds=kinds,
        excused_services=dict.fromkeys(incomplete, "it was not running in full when the archive was made"),
    )


add_application_check(PLANNER, expected_applications, required=["__restore_info", "__restore_plan", "__restore_result"])


@PLANNER.phase(
    required=[
        "__swarm_info",
        "__swarm_later",
        "__swarm_managers",
        "__swarm_after",
        "__swarm_workers",
        "__swarm_unparked",
        "__restore_begin",
        "__restore_archive",
        "__restore_compare",
        "__restore_plan",
        "__restore_result",
        "__restore_expected",
        "__swarm_applications",
        "__swarm_outage_released",
    ],
    optional=["__swarm_joined", "__swarm_replaced", "__swarm_released", "__swarm_data_outcome"],
)
def report(play: Play) -> RestoreReport:
    """Compare the swarm with the archive, and fail if nodes are missing or expectations are not met."""
    restore, result = play.required("plan", RestorePlan), play.outcome("result", CompletedRestore).value
    rejoins = report_rejoins(play, _baseline(play, result), _options(play).lost_managers)
    lines, failures = rejoins.lines, [*rejoins.failures, *_expectation_failures(play)]
    if restore.restore_data:
        failures += data_problems(play)
    if result:
        lines.append(f"Restored {_archive_name(play)} of swarm {restore.cluster_id}")
        lines += result.point.summary if result.point else []
        lines += restore.trust
    lines += _caveats(play, restore)
    request, comparison = play.outcome("begin", RestoreRequest).value, play.outcome("compare", Comparison).value
    if comparison and _options(play).join and not play.check:
        failures += replacements.unstarted(play, comparison.data)
    checked = play.outcome("applications", ApplicationsPlan).value
    stats = RestoreStats(
        good=not failures and not (checked and checked.failures),
        parked=parking.still_parked(play),
        restored=result is not None,
        cluster_id=restore.cluster_id,
        host=_host(play),
        archive=_archive_name(play),
        point=result.point if result else None,
        recovery_point=(request.recovery_point if request else "") or None,
    )
    return RestoreReport(lines=lines, failures=failures, stats=stats, rotate=bool(restore.rotate) and not failures)


def _baseline(play: Play, result: CompletedRestore | None) -> Baseline:
    """What the report compares the swarm with. The manifest describes the end of the archive's log, not restore_at."""
    manifest = _archive(play).manifest
    if manifest is None:
        return Baseline()
    archived = Baseline.of(manifest.inventory)
    if not _options(play).at:
        return archived
    # swarm_restore has verified its inventory against the point in time. If it did not run, resume() has compared the swarm.
    return Baseline(object_names(result.inventory if result else final_view(play).facts), archived.nodes)


def _expectation_failures(play: Play) -> list[str]:
    seen = next((info for info in play.host_infos("expected").values() if not info.is_silent), None)
    unmet = unmet_expectations(seen.raw, play.site.swarm_expect) if seen else []
    if not unmet:
        return []
    return [f"The swarm is restored, but it is not as expected: {'; '.join(each['message'] for each in unmet)}"]


def _caveats(play: Play, restore: RestorePlan) -> t.Iterator[str]:
    """Name what the restore leaves to the operator."""
    manifest = _archive(play).manifest
    if manifest is None:
        return
    if manifest.inventory.volumes:
        names = ", ".join(volume.name or volume.id for volume in manifest.inventory.volumes)
        yield f"The archive has the definitions of these cluster volumes, not their data: {names}"
    if manifest.autolock and _options(play).rotate_unlock_key and not restore.rotate:
        yield (
            "the unlock key was not rotated, because there is no escrow for the new key. Rotate it: "
            "anyone with the archive and its key can read all secrets of the swarm"
        )


@PLANNER.phase(
    required=[
        "__restore_start",
        "__restore_begin",
        "__restore_compare",
        "__restore_plan",
        "__restore_result",
        "__swarm_wake",
        "__swarm_managers",
        "__swarm_workers",
        "__swarm_unparked",
        "__restore_checking",
        "__restore_expecting",
        "__restore_report",
    ],
    optional=["__swarm_hosts"],
)
def times(play: Play) -> Plan:
    """Account for the time of the whole run."""

    def after(name: str, title: str, steps: t.Sequence[Step] = ()) -> Phase:
        return Phase(title, play.required(name, Plan).decided_at, steps)

    result = play.outcome("result", CompletedRestore).value
    has_data = play.required("plan", RestorePlan).restore_data
    phases = [
        after("start", "inspect the hosts"),
        after("begin", "fetch the archive"),
        after("compare", "verify the archive and fence the other managers"),
        after("plan", f"restore the {'data and the ' if has_data else ''}manager", result.steps if result else ()),
        *rejoin_phases(play),
    ]
    phases.append(after("checking", "check the applications"))
    if not play.outcome("expecting", Plan).skipped:
        phases.append(after("expecting", "wait for swarm_expect"))
    if play.required("report", RestoreReport).rotate:
        phases.append(after("report", "rotate the unlock key"))
    return Plan(lines=timeline(phases, play.now))
