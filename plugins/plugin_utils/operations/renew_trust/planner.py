# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and verify the rotation of a swarm's raft keys, unlock key, root CA and both join tokens, in this order.

The root CA is rotated last, so its issue date shows whether a run finished. The next run completes an interrupted one,
and leaves a recently renewed swarm alone.
"""

import dataclasses
import os
import typing as t

from ....module_utils import say
from ....module_utils.archive.manifest import ENCRYPTED, cluster_of_name, time_of_name
from ....module_utils.errors import Refused
from ....module_utils.listing import abridged
from ....module_utils.moment import days_since, has_expired, moment
from ....module_utils.results.archive_fetch import ArchiveListing
from ....module_utils.results.backup_info import ArchiveInfo, BackupInfo
from ....module_utils.results.ca import CaResult, RootCa
from ....module_utils.results.unlock_key import UnlockKeyResult
from ...framework.keys.rotation import require_escrow
from ...framework.planning.blank_managers import report_blank_managers
from ...framework.planning.failed_results import if_returned
from ...framework.planning.host_info import HostInfo, HostInfos
from ...framework.planning.lines import detail, to_do
from ...framework.planning.outcome import Outcome
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner
from ...framework.planning.swarms import Swarm, hosts_of, strays, swarms_of
from ...stores.archives.copies import CopyDestination, copy_plan
from ...swarm.applications.phases import add_application_check
from ...swarm.repair.advice import EXTEND_ROOT_CA
from . import raft_keys
from .later_backup import require_possible_backup
from .options import RenewTrustOptions

PLANNER = Planner(settings=["copy"], subject=EACH_SWARM)
add_application_check(PLANNER, required=["__renew_trust_info"])
_ATTEMPTED = "renew the root CA, the join tokens and the unlock key"
_BACK_UP_DATA = say.text(
    t"if you use recovery points, make a new one, because restoring an older one makes the old CA valid again: {say.playbook('backup_data')}"
)
#: Seconds by which the certificate of a root CA may be dated before its creation.
_BACKDATED = 360


@dataclasses.dataclass(kw_only=True)
class RenewalPlan(Plan):
    steps: dict[str, str] = dataclasses.field(default_factory=dict)  #: the cluster ID of each manager that rotates a CA
    unlock_keys: dict[str, str]  #: the swarms whose unlock key is rotated, in the form of rotate_unlock_key_only
    former: dict[str, str]  #: for each host, the SHA-256 of the root CA that is replaced
    managers: dict[str, raft_keys.RaftKeyStep] = dataclasses.field(default_factory=dict)  #: those of the renewed swarms
    interrupted: list[str] = dataclasses.field(default_factory=list)  #: those of `steps` that ignore the CA's age
    is_confirmed: bool = False  #: for any swarm


@dataclasses.dataclass(kw_only=True)
class RaftKeysPlan(Plan):
    former: dict[str, str]  #: the fingerprint of each manager's raft key


@dataclasses.dataclass(kw_only=True)
class CopyListingPlan(Plan):
    steps: dict[str, list[CopyDestination]] = dataclasses.field(default_factory=dict)  #: what each manager lists


@dataclasses.dataclass(kw_only=True)
class ArchivesPlan(Plan):
    backup: list[str]  #: the hosts of the swarms that have no archive with their current keys


@PLANNER.phase(required=["__renew_trust_info", "__renew_trust_tried"])
def plan(play: Play) -> RenewalPlan:
    """Check that every node is available, and select the swarms to renew."""
    swarms = swarms_of(play.infos)
    _require_valid_root_ca(play)
    _require_all_nodes(play.infos, swarms)
    result = RenewalPlan(unlock_keys={}, former={}, is_confirmed=not play.needs_confirmation)
    report_blank_managers(result, play, play.hosts)
    if result.failures:
        return result
    renewed = []
    for swarm in swarms:
        cluster = swarm.view.facts.cluster
        root_ca = _root_ca(swarm)
        age = days_since(root_ca.root_ca_issued, play.now)
        is_rotating = cluster is not None and cluster.root_rotation_in_progress
        own = play.adopt_settings(swarm.infos, must_agree=True)
        if raft_keys.is_interrupted(swarm):
            result.interrupted.append(str(swarm.host))
        elif not is_rotating and age < own.options_for(RenewTrustOptions).older_than:
            kept = say.swarm_label(swarm.cluster_id) + f"its root CA is {age:.1f} days old and will be kept"
            result.lines.append(
                say.text(t"{kept}. To renew it anyway, add {say.options({'renew_trust_older_than': '0'})}")
            )
            continue
        if play.lacks_confirmation(swarm.infos):
            remedy = "Nothing was changed. Renew one swarm at a time, with --limit"
            raise Refused(_ATTEMPTED, t"it is not confirmed for {say.swarm(swarm.cluster_id)}", remedy)
        if cluster and cluster.spec.external_cas:
            cause = t"an external CA issues the certificates of {say.swarm(swarm.cluster_id)}"
            raise Refused(_ATTEMPTED, cause, "Nothing was changed. Rotate the root CA there")
        if raft_keys.has_autolock(swarm):
            _require_rotatable_key(own, swarm)
            result.unlock_keys[swarm.cluster_id] = ""
        require_possible_backup(own, swarm, _ATTEMPTED)
        subject = say.capitalized(say.swarm(swarm.cluster_id))
        renewed.append(subject + f" ({abridged(swarm.infos)}) will get {_new_keys(swarm)}.")
        result.steps[str(swarm.host)] = swarm.cluster_id
        result.managers.update(raft_keys.raft_key_steps(swarm))
        result.former.update(dict.fromkeys(swarm.infos, root_ca.root_ca_sha256))
    if renewed:
        renewed.append("Each manager will get a new raft key, for which autolock is switched for a moment.")
        renewed.append("A backup will follow. The old join tokens will be rejected.")
    if result.unlock_keys:
        renewed.append("Older archives will need the old unlock keys, which stay in the escrow.")
    result.intent = say.join(" ", renewed)
    return result


def _require_rotatable_key(play: Play, swarm: Swarm) -> None:
    """Raise Refused if the rotation of the unlock key has failed in check mode, for example on its escrow."""
    require_escrow(play, _ATTEMPTED)
    for host, outcome in play.outcomes("tried", object).items():
        if host in swarm.infos and outcome.cause:
            raise Refused(_ATTEMPTED, t"{host}: {outcome.cause}", "Nothing was changed")


def _new_keys(swarm: Swarm) -> str:
    if raft_keys.has_autolock(swarm):
        return "a new root CA, new join tokens and a new unlock key"
    return "a new root CA and new join tokens"


@PLANNER.phase(required=["__renew_trust_plan", "__renew_trust_prepared"])
def ready(play: Play) -> RaftKeysPlan:
    """Record every manager's raft key before the rotation. Fails if a manager has reported none, and so has no copy of its key file."""
    managers = play.required("plan", RenewalPlan).managers
    former, problems = raft_keys.current_raft_keys(managers, play.outcomes("prepared", UnlockKeyResult))
    failure = say.text(t"No key was changed: {say.join('; ', problems)}. Fix this, then run again.")
    return RaftKeysPlan(former=former, failures=[failure] if problems else [])


@PLANNER.phase(required=["__renew_trust_plan", "__renew_trust_ready", "__renew_trust_replaced", "__renew_trust_proofs"])
def prove_raft_keys(play: Play) -> Plan:
    """Verify that every manager has a new raft key. Otherwise the next keys would be written under an old one."""
    managers = play.required("plan", RenewalPlan).managers
    former = play.required("ready", RaftKeysPlan).former
    problems = raft_keys.replacement_problems(managers, former, play.outcomes("proofs", UnlockKeyResult))
    if not problems:
        return Plan(
            lines=[detail(f"{', '.join(managers)}: the key file has a new raft key, and the former one is gone")]
        )
    causes = [
        f"{host}: " + made.cause for host, made in play.outcomes("replaced", UnlockKeyResult).items() if made.cause
    ]
    failure = say.text(
        t"The replacement of the raft keys was not verified: {say.join('; ', [*causes, *problems])}. The root CA and the "
        t"join tokens are unchanged. Fix this, then run again before a manager restarts."
    )
    return Plan(failures=[failure])


@PLANNER.phase(required=["__renew_trust_made", "__renew_trust_now"])
def prove(play: Play) -> Plan:
    """Verify that every node certificate and both join tokens belong to the current root CA."""
    result = Plan()
    infos = play.host_infos("now")
    swarms = swarms_of(infos)
    for host, problem in strays(infos, swarms).items():
        if problem and host in play.outcomes("made", CaResult):
            result.failures.append(say.text(t"{host}: {problem}. Fix this, then run again."))
    for swarm in swarms:
        label = say.swarm_label(swarm.cluster_id)
        subject = say.capitalized(say.swarm(swarm.cluster_id))
        problems = say.join("; ", _verification_problems(play.outcomes("made", CaResult), swarm))
        if problems:
            result.failures.append(say.text(t"{label}{problems}. Fix this, then run again."))
        elif _was_renewed(play.outcomes("made", CaResult), swarm):
            root_ca = _root_ca(swarm)
            result.lines.append(
                detail(
                    t"{label}{', '.join(swarm.infos)} have certificates of the root CA "
                    t"{root_ca.root_ca_sha256[:16]}… of {root_ca.root_ca_issued}. Both join tokens belong to it, so older ones are refused"
                )
            )
            result.verdict.append(say.text(t"{subject} has {_new_keys(swarm)}. Every node has a new certificate."))
            result.verdict.append("  Every manager has a new raft key.")
            result.closing_warnings = [to_do("put the new join tokens into your scripts and host templates.")]
        else:
            kept = f"its root CA of {_root_ca(swarm).root_ca_issued}, its join tokens and its unlock key"
            result.lines.append(detail(t"{label}nothing was renewed. It keeps {kept}"))
            result.verdict.append(say.text(t"{subject} was not renewed. It keeps {kept}."))
    return result


@PLANNER.phase(required=["__renew_trust_now"])
def places(play: Play) -> CopyListingPlan:
    """Decide which managers list each destination of swarm_copies. One manager is enough for an entry with a named host."""
    steps = {}
    for swarm in swarms_of(play.host_infos("now")):
        managers = [host for host, info in swarm.infos.items() if info.state == "manager"]
        for host in managers:
            steps[host] = [copy for copy in copy_plan(play.for_host(host)) if not copy.host or host == managers[0]]
    return CopyListingPlan(steps=steps)


@PLANNER.phase(required=["__renew_trust_made", "__renew_trust_now", "__renew_trust_listed", "__renew_trust_copies"])
def archives(play: Play) -> ArchivesPlan:
    """List the archives and copies that contain old keys, and decide whether to take a backup."""
    result = ArchivesPlan(backup=[])
    for swarm in swarms_of(play.host_infos("now")):
        up_to_date = []
        for host in swarm.infos:
            current, outdated = _classify_archives(play.outcome("listed", BackupInfo, host), _root_ca(swarm))
            up_to_date += current
            for key, paths in outdated.items():
                result.lines.append(
                    say.text(t"archives on {host} with the old keys, opened by {key}: {', '.join(paths)}")
                )
        names = {os.path.basename(archive.path) for archive in up_to_date}
        result.lines += dict.fromkeys(_outdated_copies(play, swarm, names))
        is_backed_up = any(archive.good for archive in up_to_date) and _has_current_copies(play, swarm, names)
        needs_backup = play.for_hosts(swarm.infos).options_for(RenewTrustOptions).confirmed and not is_backed_up
        if needs_backup:
            result.backup += swarm.infos
        if _was_renewed(play.outcomes("made", CaResult), swarm) or needs_backup:
            result.closing_warnings = [to_do(_BACK_UP_DATA)]
    return result


def _root_ca(swarm: Swarm) -> RootCa:
    cluster = swarm.view.facts.cluster
    if cluster is None or cluster.root_ca_sha256 is None or cluster.root_ca_issued is None:
        cause = t"the root CA of {say.swarm(swarm.cluster_id)} cannot be read"
        raise Refused(_ATTEMPTED, cause, "Check the swarm with quorate.swarm.health, then run again")
    return RootCa(cluster.id, cluster.root_ca_sha256, cluster.root_ca_issued)


def _require_valid_root_ca(play: Play) -> None:
    for host, info in play.infos.items():
        expires = info.state_directory.root_ca_expires
        if has_expired(expires, play.now):
            raise Refused(_ATTEMPTED, f"the root CA of {host} expired at {expires}", EXTEND_ROOT_CA)


def _require_all_nodes(infos: HostInfos, swarms: t.Sequence[Swarm]) -> None:
    problems = [problem for swarm in swarms for problem in _unavailable_nodes(swarm)]
    problems += [say.text(t"{host}: {problem}") for host, problem in strays(infos, swarms).items() if problem]
    if problems or not swarms:
        raise Refused(
            _ATTEMPTED,
            say.join("; ", problems) or "no host of this play is a manager",
            "Every node needs a new certificate. Bring missing nodes back or remove them with "
            "quorate.swarm.remove_node, and include all nodes in the play. Nothing was changed",
        )


def _unavailable_nodes(swarm: Swarm) -> t.Iterator[str]:
    """Say why nodes cannot get a new certificate, or why it could not be verified."""
    if swarm.problem or not swarm.host:
        yield say.text(t"{say.swarm_label(swarm.cluster_id)}{swarm.problem}")
        return
    hosts = hosts_of(swarm.infos, swarm.view.nodes)
    for node in swarm.view.nodes:
        host = hosts.get(node.id, "")
        info = swarm.infos.get(host, HostInfo())
        if host and info.state not in ("manager", "worker"):
            yield f"{host}: " + info.why
        elif not node.is_back:
            yield say.text(t"node {node.name} is {'unreachable' if node.state == 'ready' else node.state}")
        elif not host:
            yield say.text(t"node {node.name} is not a host of this play")
        elif not info.state_directory.node_id:
            yield f"{host}: its certificate cannot be read, which requires root and python3-cryptography"


def _verification_problems(renewals: t.Mapping[str, Outcome[CaResult]], swarm: Swarm) -> t.Iterator[str]:
    yield from (outcome.cause for outcome in _ca_outcomes(renewals, swarm) if outcome.cause)
    yield from _unavailable_nodes(swarm)
    cluster = swarm.view.facts.cluster
    if cluster:
        for host, info in swarm.infos.items():
            if info.state_directory.root_ca_sha256 != cluster.root_ca_sha256:
                yield f"{host} still trusts another root CA"
            elif info.state_directory.problems:
                yield say.text(t"{host}: {info.state_directory.problems[0]}")
    if not cluster or not cluster.join_tokens_name_root_ca:
        yield "its join tokens do not match its root CA"


def _ca_outcomes(renewals: t.Mapping[str, Outcome[CaResult]], swarm: Swarm) -> list[Outcome[CaResult]]:
    return [outcome for host, outcome in renewals.items() if host in swarm.infos]


def _was_renewed(renewals: t.Mapping[str, Outcome[CaResult]], swarm: Swarm) -> bool:
    return any(outcome.changed for outcome in _ca_outcomes(renewals, swarm))


def _classify_archives(listed: Outcome[BackupInfo], root_ca: RootCa) -> tuple[list[ArchiveInfo], dict[str, list[str]]]:
    """Return a host's archives with the current root CA, and the paths of the swarm's others by key fingerprint."""
    listing = if_returned(listed, BackupInfo)
    if not listing:
        return [], {}
    current = []
    outdated: dict[str, list[str]] = {}
    for archive in listing.archives:
        manifest = archive.manifest
        if manifest is None or manifest.cluster.id != root_ca.cluster_id:
            continue
        if manifest.cluster.root_ca_sha256 == root_ca.root_ca_sha256:
            current.append(archive)
        else:
            key = manifest.unlock_key_fingerprint
            outdated.setdefault(say.key(key) if key else "no key", []).append(archive.path)
    return current, outdated


def _has_current_copies(play: Play, swarm: Swarm, up_to_date: set[str]) -> bool:
    """Whether each destination has an archive with the current keys. A run may have failed between its backup and the copies."""
    names: dict[str, set[str]] = {}
    for host in swarm.infos:
        for listing in play.outcome("copies", ArchiveListing, host).items:
            paths = listing.value.archives if listing.value else []
            found = names.setdefault(listing.loop_item(CopyDestination).target, set())
            found.update(os.path.basename(path).removesuffix(ENCRYPTED) for path in paths)
    return all(found & up_to_date for found in names.values())


def _outdated_copies(play: Play, swarm: Swarm, up_to_date: t.Container[str]) -> t.Iterator[str]:
    """List the copies that predate the root CA. They may be encrypted, so their file names decide."""
    rotated = moment(_root_ca(swarm).root_ca_issued) + _BACKDATED
    for host in swarm.infos:
        for listing in play.outcome("copies", ArchiveListing, host).items:
            target = listing.loop_item(CopyDestination).target
            if listing.value is None:
                yield f"{target} may hold copies with the old keys, but could not be listed: " + listing.cause
                continue
            older = []
            for name in map(os.path.basename, listing.value.archives):
                if cluster_of_name(name) != swarm.cluster_id or name.removesuffix(ENCRYPTED) in up_to_date:
                    continue
                if _was_renewed(play.outcomes("made", CaResult), swarm) or moment(time_of_name(name)) < rotated:
                    older.append(name)
            if older:
                yield f"copies in {target} with the old keys: {', '.join(older)}"
