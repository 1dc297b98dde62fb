# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and report the restore of a lost swarm from an archive. The other files of this folder have the parts."""

import os
import typing as t

from ....module_utils import say
from ....module_utils.archive.choice import ELSE_ANY
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.message import without_remedy
from ....module_utils.parsing.lists import parse_list
from ....module_utils.parsing.times import is_relative
from ....module_utils.results.backup_info import BackupInfo
from ....module_utils.results.history import HistoryResult
from ....module_utils.results.restore import CompletedRestore, RestoreResult
from ....module_utils.results.steps import Step
from ...framework.planning import host_names
from ...framework.planning.host_info import HostInfo
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import Planner, Subject
from ...framework.planning.swarms import describe_states, swarms_of, with_their_swarms
from ...framework.planning.timeline import Phase, timeline
from ...stores.archives.archive_search import ArchiveSource
from ...stores.points.restore.lost_swarm import DataPlan, DataRestored, chosen_point
from ...stores.points.results import ChosenPoint
from ...stores.points.sources.commands import needs_service_environment
from ...swarm.applications import network
from ...swarm.applications.check import Expected
from ...swarm.applications.data import LEFT_DATA
from ...swarm.applications.phases import add_application_check
from ...swarm.health.queries import unmet_expectations
from ...swarm.nodes import joining
from ...swarm.recovery import parking
from ...swarm.recovery.gossip import MAY_RESTART
from ...swarm.recovery.phases import ACCEPTS_WRITES, previewed_changes, rejoin_phases
from ...swarm.recovery.rejoin_report import REJOIN_OPTIONAL, REJOIN_REQUIRED
from . import replacements
from .admission import add_admission
from .checks import RestoreChecks
from .comparison import compare_with_hosts, differences
from .late_data import LateData, first_services, needed_registries
from .late_deployments import DeploymentsPlan, plan_deployments
from .model import (
    ANY,
    ArchiveComparison,
    BackupSearch,
    Restoration,
    RestorePlan,
    RestoreReport,
    RestoreRequest,
    RestoreSource,
)
from .options import RestoreOptions
from .report import report_restore
from .source import archive_listings, choose_backup, exact_options, newer_archive_warning, unread_beside_point


def _subject(play: Play) -> list[str]:
    """Return the managers, and the workers that are in their swarm or in none. Other running swarms do not count."""
    if all(info.is_silent for info in play.infos.values()):
        return []
    target = _named_host(play)
    managers = set(play.members("swarm_managers_group"))
    others: set[str] = set()
    for swarm in swarms_of(play.infos):
        if target not in swarm.infos and (swarm.host or managers.isdisjoint(swarm.infos)):
            others.update(swarm.infos)
    if managers <= others:  # the restored swarm runs already
        return with_their_swarms(play.infos, managers or play.hosts)
    return [host for host in play.hosts if host not in others]


PLANNER = Planner(settings=["data"], subject=Subject(_subject, ["__restore_info"]))
_SET_HOST = "To choose the first manager, add " + say.options({"restore_host": "HOST"})


@PLANNER.phase()
def mark(play: Play) -> Plan:
    """Return an empty plan, whose timestamp starts a phase of the timeline."""
    return Plan()


@PLANNER.phase()
def writable(play: Play) -> Plan:
    """Say that the swarm works, before its other nodes are brought back."""
    return Plan(lines=[ACCEPTS_WRITES])


@PLANNER.phase(required=["__restore_info"], compared=["repository"])
def search(play: Play) -> BackupSearch:
    """Plan where to look for backups if none is named, and check that the hosts agree on the data repository."""
    options = play.options_for(RestoreOptions)
    site = play.shared
    if options.confirmed and not site.swarm_recovery_point:
        remedy = "Run again without restore_confirmed. That plans the newest backup, and prints the command for it"
        raise Refused("restore a swarm", "no archive is named", remedy)
    reader = _reader(play)
    swarms = [site.swarm_archive_cluster_id] if site.swarm_archive_cluster_id else _lost_swarms(play)
    archive_on = "localhost" if site.swarm_archive_on is None else site.swarm_archive_on or reader
    subject = _subject(play)
    managers = [host for host in play.members("swarm_managers_group") if host in subject and host not in play.delegates]
    return BackupSearch(wanted=ArchiveSource("", swarms, archive_on), managers=managers, reader=reader)


@PLANNER.phase(
    required=["__restore_info", "__restore_search"],
    optional=["__restore_local", "__restore_points", "__swarm_places", "__swarm_listed"],
)
def source(play: Play) -> RestoreSource:
    """Decide which archive or recovery point is restored: the named one, or else the newest that was found."""
    if play.shared.swarm_archive or play.shared.swarm_recovery_point:
        chosen = RestoreSource(swarms=_lost_swarms(play), has_point=bool(play.shared.swarm_recovery_point))
        if chosen.has_point:
            chosen.listings = archive_listings(play, play.required("search", BackupSearch))
            chosen.notes = unread_beside_point(play, chosen.listings)
    else:
        chosen = choose_backup(play, play.required("search", BackupSearch))
    if play.settings and (copy := chosen.options.get("swarm_data_use_copy")):
        play.settings.lend_to_all("swarm_data_use_copy", copy)
    if not chosen.has_point and not _named_host(play):
        chosen.reader = _reader(play)
    return chosen


@PLANNER.phase(required=["__restore_info", "__restore_point"], optional=["__restore_identified"])
def begin(play: Play) -> RestoreRequest:
    """Choose restore_host, and validate the options before the archive is transferred."""
    options = play.options_for(RestoreOptions)
    site = play.shared
    chosen = chosen_point(play)
    host = _named_host(play) or _archived_host(play, chosen)
    _require_usable(play, host)
    unmet_expectations({}, site.swarm_expect)  # raises if they are malformed
    request = RestoreRequest(
        host=host,
        expect=site.swarm_expect,
        tries=max(1, (site.swarm_wait_timeout or 120) // 3),
        network=joining.inventory_network(play, host, play.address_of(host)),
        recovery_point=chosen.point.id if chosen else "",
        first=first_services(map(str, parse_list(options.first, names=True)), chosen.point) if chosen else [],
        storage=list(parking.storage_of(play.infos).values()),
    )
    request.read_specs = bool(options.nodes) or (chosen is not None and needs_service_environment(chosen.point))
    # Without a manifest, the raft store has the same facts. Its swarm is not known yet.
    if request.read_specs or options.allow_missing_manifest:
        request.level = "raft"
        request.keys_of = ANY
    return request


def _named_host(play: Play) -> str:
    """Return restore_host, or the only host of the play; else an empty string."""
    named = play.options_for(RestoreOptions).host
    in_play = [host for host in play.hosts if host not in play.delegates]
    if not named and len(in_play) == 1:
        return in_play[0]
    return host_names.matching([named.strip()], in_play)[0]


def _archived_host(play: Play, chosen: ChosenPoint | None) -> str:
    """Return the host that replaces the archived manager. Raises Refused if there is none."""
    if chosen:
        point = chosen.point
        return replacements.first_manager(
            play, point.nodes, point.cluster_id, point.archive.node_id if point.archive else ""
        )
    found = play.outcome("identified", BackupInfo).value
    archive = found.archives[0] if found and found.archives else None
    if archive is None or archive.manifest is None:
        cause = "no host is named"
        if archive and archive.problem:
            cause += say.text(t", and the archive does not name its manager ({without_remedy(archive.problem)})")
        raise Refused("restore a swarm", cause, _SET_HOST)
    manifest = archive.manifest
    return replacements.first_manager(play, replacements.nodes_of(manifest), manifest.cluster.id, manifest.node.id)


def _reader(play: Play) -> str:
    """Return the host whose settings are used to find and read the backups. Raises Refused if it does not answer."""
    subject = _subject(play)
    candidates = [host for host in (*play.members("swarm_managers_group"), *play.hosts) if host in subject]
    answering = [host for host in candidates if host not in play.delegates and not play.infos[host].is_silent]
    host = _named_host(play) or next(iter(answering), "")
    if not host:
        remedy = "Set up a host for each manager, with Docker Engine but in no swarm"
        raise Refused("restore a swarm", t"no host answers ({describe_states(play.infos)})", remedy)
    _require_usable(play, host)
    return host


def _require_usable(play: Play, host: str) -> None:
    """Raise Refused unless a host of the play has answered."""
    if host not in play.infos or host in play.delegates:
        hosts = [name for name in play.infos if name not in play.delegates]
        remedy = say.text(t"{_SET_HOST}. Or add {host} to the play's 'hosts'") if host in play.delegates else _SET_HOST
        cause = f"{host} is not a manager or worker of this run, which has {abridged(hosts, 20)}"
        raise Refused("restore a swarm", cause, remedy)
    if play.infos[host].is_silent:
        raise Refused("restore a swarm", t"{host}: {play.infos[host].why}", _SET_HOST)


def _lost_swarms(play: Play) -> list[str]:
    """Return the swarms that "latest" may refer to: that of restore_host, else those of other hosts that have no quorum."""
    info = play.infos.get(_named_host(play), HostInfo())
    own = info.cluster_id
    if own and not play.options_for(RestoreOptions).allow_other_cluster:
        # A swarm that the host has just founded has no backup. compare() then refuses, and names the way out.
        return [own, ELSE_ANY] if info.state == "manager" else [own]
    return [swarm.cluster_id for swarm in swarms_of(play.infos) if not swarm.host and swarm.cluster_id != own]


def _restoration(play: Play) -> Restoration:
    """Return which archive is restored on which host. Raises Refused if the host has not read the archive."""
    host = play.required("begin", RestoreRequest).host
    found = play.outcome("archive", BackupInfo).value
    if found is None or not found.archives:
        raise Refused("read the archive", f"{host} has not answered", "Run again")
    archive = found.archives[0]
    given = play.shared.swarm_archive
    name = os.path.basename(archive.path) if given in ("", "latest") else given
    return Restoration(host, archive, name, play.options_for(RestoreOptions))


@PLANNER.phase(
    required=["__restore_info", "__restore_point", "__restore_begin", "__restore_archive"],
    optional=["__restore_source", "__swarm_archive_taken"],
)
def compare(play: Play) -> ArchiveComparison:
    """Compare the archive with the hosts: which nodes they replace, and whether restore_host already is the archived manager."""
    return compare_with_hosts(play, _restoration(play))


@PLANNER.phase(
    required=["__restore_info", "__restore_begin", "__restore_archive", "__restore_compare", "__restore_checked"],
    optional=[
        "__restore_source",
        "__restore_point",
        "__restore_store",
        "__swarm_archive_taken",
        "__swarm_data_checked",
        "__swarm_returning",
    ],
)
def plan(play: Play) -> RestorePlan:
    """Plan the restore, after checking that the archive can be applied and that no other manager of its swarm can be running."""
    restoration = _restoration(play)
    comparison = play.required("compare", ArchiveComparison)
    other_keys = _other_keys(play)
    restore = RestorePlan(
        cluster_id=comparison.cluster_id,
        through=restoration.host,
        tidy=comparison.tidy,
        rotate=_keys_to_rotate(restoration, comparison, other_keys) if play.has_escrow else {},
        other_keys=other_keys,
    )
    restore.pinned = exact_options(play)
    if restore.rotate and (refusal := play.escrow_refusal):
        restore.rotate = {}
        restore.lines.append(
            "Will not rotate the unlock key, because swarm_escrow_file would not keep the new one: " + refusal.cause
        )
    guarded_mounts: dict[str, bool] | None = {} if comparison.verify else None
    if comparison.verify:
        if comparison.namesake and (manifest := restoration.archive.manifest):
            store = play.outcome("store", BackupInfo).value
            specs = store.archives[0].specs if store and store.archives else None
            restore.lines.append(
                replacements.check_identity(play, restoration.host, comparison.namesake, manifest, specs)
            )
        checks = RestoreChecks(restoration, play)
        checked = play.outcome("checked", RestoreResult)
        # The task has failed_when: false, so only its message shows a refusal.
        if checked.message or checked.value is None:
            checks.add_refusal(restore, checked)
        else:
            checks.add_restore(restore, checked.value, comparison.joins)
            add_admission(restore, play, comparison, checked.value)
            if checked.value.point and is_relative(restoration.options.at):
                restore.pinned["restore_at"] = checked.value.point.index
            restore.restore = not play.check
            guarded_mounts = checked.value.guarded_mounts
            restore.through = "" if play.check else restoration.host
    if not restore.intent and not restore.failures and play.needs_confirmation:
        _add_completion(restore, restoration.host, previewed_changes(play))
    if not restore.failures:
        restore.lines += comparison.strangers
    if restore.rotate and not restore.failures:
        restore.lines.append(_rotation_line(applies_archive=comparison.verify))
    if restore.pinned and play.command:  # a choice of content confirms this plan
        play.command = " ".join([play.command, say.options(restore.pinned)])
    restore.check_point = restore.tidy and bool(restoration.options.at)
    first = play.required("begin", RestoreRequest).first
    chosen = chosen_point(play)
    registries = needed_registries(chosen.point) if chosen else set()
    _add_data(
        restore,
        play,
        comparison.data,
        LateData.of(play, comparison.data.hosts, restoration.host, guarded_mounts, first, registries),
    )
    if searched := play.outcome("source", RestoreSource).value:
        restore.lines[:0] = searched.notes
        if chosen and (comparison.verify or comparison.is_restored):
            origin = play.infos[restoration.host].state_directory.origin if comparison.is_restored else None
            restore.newer_archive = newer_archive_warning(searched.listings, chosen.point, origin, play.now)
            restore.lines += [say.warning(restore.newer_archive)] if restore.newer_archive else []
    return restore


def _add_completion(restore: RestorePlan, host: str, changes: t.Sequence[str]) -> None:
    """Add to the plan the steps that remain for a swarm that already runs on the host."""
    restore.lines += changes
    restore.intent = say.text(
        t"The run will keep the state of {host}, and complete the restore of {say.swarm(restore.cluster_id)}: remove the leftovers "
        t"of an interrupted run, bring missing nodes back, and start the services that it has parked or stopped. {MAY_RESTART}"
    )


def _rotation_line(*, applies_archive: bool) -> str:
    """Announce the rotation of the unlock key with which the restore ends."""
    condition = "" if applies_archive else " if it is still that of the archive"
    return say.text(
        t"Will rotate the unlock key{condition}, so you must save the escrow again. "
        t"To keep the key, add {say.options({'restore_rotate_unlock_key': 'false'})}"
    )


def _other_keys(play: Play) -> list[str]:
    """Return the fingerprints of unlock keys that an earlier run may have restored, although the manifest does not name them."""
    found = play.outcome("store", BackupInfo).value
    if found is None or not found.archives:
        return []
    archive = found.archives[0]
    named = archive.manifest.unlock_key_fingerprint if archive.manifest else None
    return [fingerprint for fingerprint in archive.recorded_key_fingerprints or () if fingerprint != named]


def _keys_to_rotate(
    restoration: Restoration, comparison: ArchiveComparison, other_keys: list[str]
) -> dict[str, str | list[str]]:
    options = restoration.options
    manifest = restoration.archive.manifest
    if not (manifest and manifest.autolock and options.rotate_unlock_key):
        return {}
    if comparison.verify:  # rotate whichever key this run restores: it need not be the key of the manifest
        return {manifest.cluster.id: ""}
    named = manifest.unlock_key_fingerprint or ""
    return {manifest.cluster.id: [named, *other_keys] if other_keys else named}


def _add_data(restore: RestorePlan, play: Play, data: DataPlan, late: LateData) -> None:
    checked = data.checked(play)
    restore.lines = [*checked.lines, *late.lines, *restore.lines]
    restore.failures += checked.failures
    restore.unstartable = data.unstartable_services(play)
    if data.has_work(play):
        restore.restore_data = not play.check
        if restore.restore_data:
            restore.late = late
        if not play.required("compare", ArchiveComparison).verify:
            restore.lines.append("Services that ran in the archive and have exited since may be restarted")
        when = "too, and each service will start when its data is there" if late.steps else "first"
        restore.intent = say.text(t"{restore.intent} The data of the recovery point will be restored {when}.").strip()
    if data.hosts and not restore.restore and not play.check:
        restore.late.resume(restore.through)


@PLANNER.phase(required=["__restore_compare", "__swarm_data_restored"])
def data_restored(play: Play) -> DataRestored:
    """Report the restored data. A host that fails ends the run; a single copy that fails is left to the report."""
    return play.required("compare", ArchiveComparison).data.restored(play)


@PLANNER.phase(
    required=["__swarm_data_arrived", "__swarm_late_info", "__swarm_unparked"],
    optional=["__restore_point", "__restore_compare", "__restore_plan", "__swarm_data_outcome"],
    ignored=["__restore_settings"],
)
def data_deployed(play: Play) -> DeploymentsPlan:
    """Decide which services are stopped, because they were deployed before their deferred data had arrived."""
    restore = play.required("plan", RestorePlan)
    hosts = play.required("compare", ArchiveComparison).data.hosts
    chosen = play.required("point", ChosenPoint)
    early = play.outcome("data_outcome", DataRestored).value or DataRestored()
    return plan_deployments(play, restore.cluster_id, chosen, hosts, restore.late.postponed, early.held_back)


@PLANNER.phase(
    required=[
        "__swarm_data_arrived",
        "__swarm_late_plan",
        "__swarm_late_stopped",
        "__swarm_late_moved",
        "__swarm_late_started",
    ],
    optional=["__restore_compare", "__restore_plan"],
)
def data_arrived(play: Play) -> DataRestored:
    """Report the deferred data. The final report names any failures."""
    hosts = play.required("compare", ArchiveComparison).data.hosts
    found = play.required("plan", RestorePlan).late.outcome(play, hosts, play.required("late_plan", DeploymentsPlan))
    return DataRestored(lines=found.lines, problems=found.problems, older=found.older)


@PLANNER.phase(required=["__restore_begin", "__restore_differences"])
def resume(play: Play) -> Plan:
    """Check that the running swarm has the objects of restore_at, and so may be the result of an earlier run. Raises Refused."""
    host = play.required("begin", RestoreRequest).host
    at = play.options_for(RestoreOptions).at
    different = differences(play.required("differences", HistoryResult))
    if different:
        raise Refused(
            f"restore the swarm to '{at}'",
            f"{host} already runs this swarm, which differs from that point in: {', '.join(different)}",
            t"To only bring the other nodes back, leave out restore_at. "
            t"To replace its state, add {say.options({'restore_replace_state': 'true'})}",
        )
    return Plan(lines=[f"Apart from task placement, the services, networks, secrets and configs match '{at}'"])


def expected_applications(play: Play) -> Expected:
    """Expect what ran in the archive to run, and the nodes to reach each other.

    A later run only warns of services that do not run. It restarts them if it has restored data, which they may have missed.
    """
    restore = play.required("plan", RestorePlan)
    joins = play.options_for(RestoreOptions).join
    result = play.outcome("result", CompletedRestore).value
    incomplete = result.incomplete_services if result else ()
    kinds = [*network.OF_THE_GOSSIP, LEFT_DATA]
    if network.is_in_use(play.host_infos("now_running")):
        kinds += [network.GOSSIP_BLOCKED, network.UNREACHABLE]
    comparison = play.outcome("compare", ArchiveComparison).value
    return Expected(
        before="",
        swarms=[restore.cluster_id],
        all_services=result is not None and joins,
        servers=result.servers if result else _servers_of_earlier_run(play),
        restarts_servers=joins and (result is not None or restore.restore_data),
        kinds=kinds,
        unstartable=restore.unstartable,
        read_paths=comparison.data.read_paths if comparison and joins else (),
        excused_services=dict.fromkeys(incomplete, "it was not running in full when the archive was made"),
    )


def _servers_of_earlier_run(play: Play) -> list[str]:
    found = play.outcome("store", BackupInfo).value
    specs = found.archives[0].specs if found and found.archives else None
    return specs.servers if specs else []


add_application_check(
    PLANNER,
    expected_applications,
    required=["__restore_info", "__restore_plan", "__restore_result"],
    optional=["__restore_compare", "__restore_store"],
)


@PLANNER.phase(
    required=[
        *REJOIN_REQUIRED,
        "__restore_begin",
        "__restore_archive",
        "__restore_compare",
        "__restore_plan",
        "__restore_result",
        "__restore_expected",
        "__swarm_applications",
    ],
    optional=[*REJOIN_OPTIONAL, "__swarm_data_checked", "__swarm_data_outcome", "__swarm_late_outcome"],
)
def report(play: Play) -> RestoreReport:
    """Report the restore: compare the swarm with the archive, and fail if nodes are missing or expectations are not met."""
    return report_restore(play, _restoration(play))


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
    """Report how long each phase of the run took."""

    def after(name: str, title: str, steps: t.Sequence[Step] = ()) -> Phase:
        return Phase(title, play.required(name, Plan).decided_at, steps)

    result = play.outcome("result", CompletedRestore).value
    has_data = play.required("plan", RestorePlan).restore_data
    phases = [
        after("start", "inspect the hosts"),
        after("begin", "fetch the archive"),
        after("compare", "verify the archive and check the other managers"),
        after("plan", f"restore the {'data and the ' if has_data else ''}manager", result.steps if result else ()),
        *rejoin_phases(play),
    ]
    phases.append(after("checking", "check the applications"))
    if not play.outcome("expecting", Plan).skipped:
        phases.append(after("expecting", "wait for swarm_expect"))
    if play.required("report", RestoreReport).rotate:
        phases.append(after("report", "rotate the unlock key"))
    return Plan(lines=timeline(phases, play.now))
