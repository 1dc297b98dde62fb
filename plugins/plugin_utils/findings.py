# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What can be wrong with a swarm, how bad it is, and what to do about it. Pure."""

from __future__ import annotations

import collections
import dataclasses
import functools
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.engine import quorum
from ansible_collections.quorate.swarm.plugins.module_utils.engine.hold_label import Hold
from ansible_collections.quorate.swarm.plugins.module_utils.engine.impact import unpinned
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Node
from ansible_collections.quorate.swarm.plugins.module_utils.engine.parking import PARKED
from ansible_collections.quorate.swarm.plugins.module_utils.engine.releases import Profile, defects_of
from ansible_collections.quorate.swarm.plugins.module_utils.engine.workload import Workloads
from ansible_collections.quorate.swarm.plugins.module_utils.moment import days_since, has_come, moment
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.expectation import unmet_expectations
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.workloads import workloads_of

#: The worst first.
SEVERITIES = ("error", "warning", "info")
#: Findings after which nobody knows for certain what a swarm is. No operator can accept them.
DOUBTS = ("views_differ", "two_swarms", "node_id_twice")
_DAY = 86400
#: A node renews its certificate when half to four fifths of its life are over (swarmkit ca/renewer.go), so one that is
#: closer to its end than this part of its life was not renewed when it should have been.
_RENEWED_BEFORE = 0.2
#: Less room than this, and the raft log cannot grow by its next segments of 64 MB.
_NO_ROOM = 256 << 20
_RESTART = "quorate.swarm.health -e health_remedy=restart -e health_confirmed=true"
_FIX_FIRST = "Fix engine_cannot_start first: a restart will not help"

#: What to do about a finding, where that is always the same.
REMEDIES = {
    "backup_from_future": "Set the clocks right, run quorate.swarm.backup, and remove these archives: retention does not",
    "backup_missing": "Run quorate.swarm.backup",
    "backup_old": "Run quorate.swarm.backup, and find out why it has not run since",
    "certificate": "Check that the engine runs and reaches the managers: it renews the certificate by itself. One that has "
    "expired lets the node in only after it has left and joined: quorate.swarm.rejoin_manager",
    "disk_space": "Free space there: a manager whose disk is full stops, and may lose its raft log",
    "engines_mixed": "Bring all nodes to one version: quorate.swarm.maintain -e maintain_engine_version=newest",
    "escrow_not_configured": "Set swarm_escrow_file, and run quorate.swarm.rotate_unlock_key",
    "hostname_twice": "Give each host a name of its own with hostnamectl, and restart its engine",
    "manager_not_asked": "Repair Ansible's connection to it, so that its disk can be checked",
    "manager_not_in_play": "Add them to the inventory: one that is cut off looks healthy to itself for some seconds",
    "manager_runs_tasks": "Run quorate.swarm.drain_managers",
    "node_unknown": "Check that its engine runs and reaches the managers, or remove it with quorate.swarm.remove_node",
    "not_as_expected": "Fix this, or correct swarm_expect",
    "root_ca": "Renew it while all nodes are up: quorate.swarm.renew_trust",
    "root_ca_old": "Renew them while all nodes are up: quorate.swarm.renew_trust",
    "root_rotation": "Wait until all nodes have new certificates; a node that is down keeps it from ending",
    "service_parked": "Run quorate.swarm.bring_nodes_back",
    "single_manager": "Promote two workers, or add managers with quorate.swarm.bootstrap",
    "snapshot_large": "Remove what nobody needs, and lower the history: docker swarm update --task-history-limit",
    "unlock_key_not_in_escrow": "Put it there: quorate.swarm.rotate_unlock_key -e rotate_unlock_key_policy=never",
    "unlock_key_old": "Run quorate.swarm.rotate_unlock_key",
    "unlock_key_unchecked": "Fix this, then run again",
    "views_differ": "See whether the managers reach one another on TCP port 2377; run again",
}


@dataclasses.dataclass(frozen=True)
class Finding:
    """Something that is not as it should be."""

    id: str  #: a word for programs, stable over releases
    severity: str  #: one of SEVERITIES
    what: str  #: what is wrong, with the numbers
    object: str = ""  #: the node, host, service or file that it is about; by default the swarm
    remedy: str = ""  #: what to do about it; by default that of REMEDIES

    def as_dict(self, cluster_id: str) -> dict[str, str]:
        defaults = {"object": self.object or cluster_id, "remedy": self.remedy or REMEDIES[self.id]}
        return {**dataclasses.asdict(self), **defaults}


@dataclasses.dataclass(frozen=True)
class Scene:
    """What is known of a swarm, and how it should be."""

    play: Play  #: with the options of the role health
    swarm: fleet.Swarm
    disagreements: t.Sequence[str]  #: why not all managers see the same swarm
    archives: t.Sequence[Info]  #: all that were found, as swarm_backup_info returns them
    key: Info | None  #: what swarm_unlock_key returned with the escrow; None where the site has none

    @property
    def options(self) -> Info:
        return self.play.options

    @property
    def nodes(self) -> t.Sequence[Node]:
        """The nodes, as the manager sees them that speaks for the swarm; none when none has a leader."""
        return self.swarm.view.nodes

    @functools.cached_property
    def hosts(self) -> dict[str, str]:
        """The inventory host of each node ID, as far as it is known."""
        return fleet.hosts_of(self.swarm.infos, self.nodes)

    def host_of(self, node: Node) -> Answer | None:
        """What the host of a node has said; None when it is no host of the play."""
        return self.swarm.infos.get(self.hosts.get(node.id, ""))

    @functools.cached_property
    def profile(self) -> Profile:
        """What decides which known defects of the engine it meets."""
        return Profile.of(
            self.nodes,
            snapshot_size=max((facts.get("snapshot_size") or 0 for dummy, facts in self.on_disk()), default=0),
            encrypted_networks=any(network["encrypted"] for network in self.swarm.view.get("networks") or ()),
            autolock=bool((self.swarm.view.get("cluster") or {}).get("autolock")),
        )

    @functools.cached_property
    def workloads(self) -> Workloads:
        return workloads_of(self.play, self.swarm.view, self.swarm.infos.values())

    def name_of(self, node: Node) -> str:
        """The inventory host of a node, else its host name and ID."""
        return self.hosts.get(node.id) or node.name

    def on_disk(self) -> t.Iterator[tuple[str, Info]]:
        """Each host whose state directory could be read, with what is in it."""
        return ((host, info.disk) for host, info in sorted(self.swarm.infos.items()) if info.disk.get("exists"))


Found = t.Iterator[Finding]


def findings(scene: Scene) -> list[Finding]:
    """Everything that is wrong with a swarm, the worst first, but for what the operator accepts."""
    accepted = set(scene.options["swarm_accepted_findings"]).difference(DOUBTS)
    found = [finding for check in CHECKS for finding in check(scene) if finding.id not in accepted]
    return sorted(found, key=lambda finding: SEVERITIES.index(finding.severity))


def newest_archive(archives: t.Iterable[Info], cluster_id: str, now: float) -> Info | None:
    """The newest good archive of a swarm whose time has come."""
    return max(_good_archives(archives, cluster_id, now)[0], key=_created, default=None)


def reaches_back_to(archives: t.Iterable[Info], cluster_id: str, now: float) -> str | None:
    """The earliest time from which on a restore can go back to any moment, until the newest archive; None when nothing tells it."""
    since = None
    for entry in sorted(_good_archives(archives, cluster_id, now)[0], key=_created, reverse=True):
        begin = (entry["manifest"].get("raft") or {}).get("since")
        if not begin or (since and _created(entry) < since):
            break
        since = min(since or begin, begin)
    return since


def _good_archives(archives: t.Iterable[Info], cluster_id: str, now: float) -> tuple[list[Info], list[Info]]:
    """The good archives of a swarm, and apart from them those that a clock which was ahead has dated."""
    good = [entry for entry in archives if entry["good"] and entry["manifest"]["cluster"]["id"] == cluster_id]
    dated = [entry for entry in good if has_come(_created(entry), now)]
    return dated, [entry for entry in good if entry not in dated]


def _created(entry: Info) -> str:
    return str(entry["manifest"]["created"])


def _from(reasons: t.Iterable[quorum.Reason], severity: str, subject: str = "") -> Found:
    for reason in reasons:
        yield Finding(reason.code, severity, reason.message, subject, reason.remedy)


def start_obstacles(info: Answer | None) -> str:
    """Why the engine of a host would not start; empty if no reason is known."""
    return "; ".join(problem["message"] for problem in (info or Answer()).get("start_problems") or ())


def _module_command(host: str | None, module: str, arguments: str) -> str:
    return f"ansible {host} --become -m quorate.swarm.{module} -a '{arguments}'"


def _mib(size: float) -> str:
    return f"{size / (1 << 20):.0f} MiB"


# -- identity and quorum -------------------------------------------------------------------------------------------


def _identities(scene: Scene) -> Found:
    strange = list(fleet.identity_reasons(scene.swarm.infos))
    for reason, hosts in strange:
        yield from _from([reason], "error", ", ".join(hosts))
    if scene.disagreements and not strange:
        seen = "; ".join(scene.disagreements)
        yield Finding("views_differ", "error", f"the managers do not see the same swarm: {seen}")


def _quorum(scene: Scene) -> Found:
    if scene.swarm.host:
        return
    infos = scene.swarm.infos
    managers = {host: info for host, info in infos.items() if info.disk.get("role") != "worker"}
    is_locked = any(info.state == "locked" for info in infos.values())
    first = "unlock the locked managers with quorate.swarm.unlock, " if is_locked else ""
    unstartable = ", ".join(host for host, info in sorted(managers.items()) if start_obstacles(info))
    if unstartable:
        first = f"fix engine_cannot_start on {unstartable}, then {first}"
    remedy = (
        f"Bring the managers back: {first}start the engines. If too few are left, run quorate.swarm.recover_quorum, which "
        "forces nothing at first; see the runbook quorum_lost"
    )
    seen = f"no manager that was asked has a leader ({fleet.unable(managers)})"
    yield Finding("quorum_lost", "error", seen, remedy=remedy)


def _managers(scene: Scene) -> Found:
    members = quorum.managers_of(scene.nodes)
    for node in members:
        info, host = scene.host_of(node), scene.hosts.get(node.id, "")
        if node.is_reachable or (info and info.state == "locked"):  # the finding below
            continue
        first = {
            "": "Start its host",
            "unreachable": "Check that the host runs and reaches the others",
            "daemon_down": f"Start its engine: {_RESTART}",
            "failed": "See why it does not answer; a host that is frozen needs a reboot",
        }.get(info.state if info else "", "Check that it reaches the others on TCP port 2377")
        last = f"gone for good: quorate.swarm.remove_node -e remove_node_node={host or node.id} -e remove_node_confirmed=true"
        if info and info.state != "unreachable":
            last = f"broken for good: quorate.swarm.rejoin_manager -e rejoin_manager_host={host} -e rejoin_manager_confirmed=true"
        seen = f"the swarm does not reach this manager ({info.why if info else 'it is not a host of this play'})"
        remedy = _FIX_FIRST if start_obstacles(info) else f"{first}. If it is {last}"
        yield Finding("manager_unreachable", "error", seen, scene.name_of(node), remedy)
    for host, info in sorted(scene.swarm.infos.items()):
        if info.state == "locked":
            remedy = f"Run quorate.swarm.unlock --limit {host}, with the key or the escrow"
            yield Finding("manager_locked", "error", "it waits for its unlock key (autolock)", host, remedy)
        if info.is_silent and any(node.is_reachable and scene.hosts.get(node.id) == host for node in members):
            yield Finding("manager_not_asked", "warning", f"{info.why}, though the swarm reaches it", host)
    unknown = [node.name for node in members if node.is_reachable and node.id not in scene.hosts]
    if unknown:
        seen = f"{len(unknown)} reachable manager(s) are not hosts of this play"
        yield Finding("manager_not_in_play", "info", seen, ", ".join(unknown))


def _numbers(scene: Scene) -> Found:
    if not scene.swarm.host:
        return
    health, label = quorum.quorum_health(scene.nodes), scene.options["swarm_zone_label"]
    has_zones = any(node.labels.get(label) for node in quorum.managers_of(scene.nodes))
    if health.managers == 1:
        yield Finding("single_manager", "warning", "it has a single manager: without it, nobody can manage the swarm")
    yield from _from(quorum.odd_reasons(health.managers), "warning")
    yield from _from(quorum.tolerance_reasons(health, scene.options["fault_tolerance"]), "error")
    yield from _from(quorum.zone_reasons(scene.nodes, label) if has_zones else (), "warning")


# -- nodes ---------------------------------------------------------------------------------------------------------


def _addresses(scene: Scene) -> Found:
    for node in quorum.managers_of(scene.nodes):
        host, info = scene.hosts.get(node.id, ""), scene.host_of(node)
        if not info or info.get("addresses") is None:
            continue
        fixed = {entry["address"]: entry["kind"] == "permanent" for entry in info["addresses"]}
        expected = scene.play.address_of(host) or None
        for reason in quorum.address_reasons(node, host_addresses=fixed, expected=expected):
            if reason.code == "address_dynamic":
                yield from _from([reason], "warning", host)
                continue
            how = f"quorate.swarm.move_manager -e move_manager_hosts={host} -e move_manager_confirmed=true"
            yield Finding(reason.code, "error", reason.message, host, f"{reason.remedy}: {how}")


def _node_list(scene: Scene) -> Found:
    alive, versions = collections.defaultdict(list), collections.defaultdict(list)
    for node in scene.nodes:
        if node.state != "down" and node.hostname:
            alive[node.hostname].append(node.id)
        if node.state == "ready" and node.engine_version:
            versions[node.engine_version].append(node.hostname or node.id)
    for name, same in sorted(alive.items()):
        if len(same) > 1:
            seen = f"{len(same)} nodes have this host name: {', '.join(same)}"
            yield Finding("hostname_twice", "warning", seen, name)
    for node in scene.nodes:
        if node.manager and scene.options["managers_drained"] and node.availability != "drain":
            seen = f"its availability is {node.availability}, so that it takes tasks"
            yield Finding("manager_runs_tasks", "warning", seen, scene.name_of(node))
        if node.state == "unknown" and (node.is_reachable or not node.manager):  # others are named as not reached
            yield Finding("node_unknown", "warning", "the managers do not know its state", scene.name_of(node))
        if node.state in ("down", "disconnected") and not node.manager:
            seen = f"this {node.role} is {node.state}"
            how = f"it: quorate.swarm.remove_node -e remove_node_node={node.id} -e remove_node_confirmed=true"
            is_replaced = node.hostname in alive
            if is_replaced or node.role == "manager":
                gone = "another node has its host name now" if is_replaced else "it is not a member of the quorum"
                seen = f"{seen}, and {gone}: it is not coming back"
                yield Finding("dead_entry", "warning", seen, node.name, f"Remove {how}")
            else:
                yield Finding(
                    "node_down", "warning", seen, node.name, _down_worker_remedy(scene, node, f"remove {how}")
                )
    if len(versions) > 1:
        seen = "; ".join(f"engine {version} on {', '.join(names)}" for version, names in sorted(versions.items()))
        yield Finding("engines_mixed", "warning", seen)


def _down_worker_remedy(scene: Scene, node: Node, removal: str) -> str:
    info = scene.host_of(node)
    if start_obstacles(info):
        return _FIX_FIRST
    if info is None or info.state != "worker":
        return f"Start its engine, or {removal}"
    restart = _module_command(scene.name_of(node), "swarm_engine", "state=restarted")
    return f"Its engine is running. If it reaches the managers on TCP port 2377, restart it: {restart}"


def _down_managers(scene: Scene) -> Found:
    """A manager can vote in the quorum while its node is down for good (module_utils/operations/hosts/restart.py)."""
    for node in scene.nodes:
        if node.is_reachable and node.state == "down":
            seen = "this manager is reachable, but the swarm lists its node as down and gives it no tasks"
            remedy = _FIX_FIRST if start_obstacles(scene.host_of(node)) else f"Restart its engine: {_RESTART}"
            yield Finding("manager_stays_down", "error", seen, scene.name_of(node), remedy)


def _engines(scene: Scene) -> Found:
    for host, info in sorted(scene.swarm.infos.items()):
        for problem in info.get("start_problems") or ():
            seen = f"its engine would fail at the next start: {problem['message']}"
            yield Finding("engine_cannot_start", "error", seen, host, problem["remedy"])
        if info.get("stopped_containers"):
            seen = f"an operation has left standalone containers stopped: {', '.join(info['stopped_containers'])}"
            start = _module_command(host, "swarm_engine", "state=ready")
            remedy = f"Once the node is unlocked and active, run: {start}"
            yield Finding("containers_left_stopped", "warning", seen, host, remedy)


def _defects(scene: Scene) -> Found:
    for defect in defects_of(scene.profile):
        seen = f"engine {', '.join(scene.profile.engines_with(defect))}: {defect.consequence}"
        yield Finding(defect.id, defect.severity, seen, remedy=f"{defect.remedy} ({defect.source})")


def _services(scene: Scene) -> Found:
    for service in scene.swarm.view.get("services") or ():
        name, desired, running = service["name"], service["desired"], service["running"] or 0
        if service["mode"] in ("replicated", "global") and desired is not None and running < desired:
            seen, remedy = f"{running} of {desired} tasks run", f"See docker service ps --no-trunc {name}"
            yield Finding("service_below_replicas", "warning" if running else "error", seen, name, remedy)


def _local_data(scene: Scene) -> Found:
    by_service = collections.defaultdict(list)
    for effect in unpinned(scene.workloads):
        by_service[effect.service].append(effect)
    for name, effects in sorted(by_service.items()):
        places = "; ".join(f"{', '.join(map(str, effect.data))} on {effect.node}" for effect in effects)
        seen = f"it has local data ({places}), and Swarm may restart it on another node without that data"
        if len(effects) == 1:
            pin = f"Pin it: docker service update --constraint-add node.hostname=={effects[0].node} {name}"
        else:
            pin = "Split it into one pinned service per node"
        remedy = f"{pin}. Or list the volumes in swarm_shared_volumes or swarm_disposable_volumes"
        yield Finding("service_unpinned", "warning", seen, name, remedy)


def _parked(scene: Scene) -> Found:
    for service in scene.workloads.services:
        if PARKED in (service["Spec"].get("Labels") or {}):
            seen = "it is parked after a restore or recovery, so Swarm may start no new task of it"
            yield Finding("service_parked", "warning", seen, service["Spec"]["Name"])


def _holds(scene: Scene) -> Found:
    specs = [service["Spec"] for service in scene.workloads.services]
    labelled = [(f"service {spec['Name']}", spec.get("Labels")) for spec in specs]
    labelled += [("the node itself", node.labels) for node in scene.nodes]
    held: dict[str, dict[str, Hold]] = collections.defaultdict(dict)
    for name, labels in labelled:
        hold = Hold.of(labels)
        if hold is not None:
            held[hold.node][name] = hold
    for node_id, holds in sorted(held.items()):
        since = min(hold.since for hold in holds.values())
        seen = f"an operation has held tasks on this node since {since} ({', '.join(sorted(holds))})"
        release = _module_command(scene.swarm.host, "swarm_hold", f"node={node_id} state=absent")
        remedy = f"If that operation was interrupted, run it again, or bring the node back and run: {release}"
        yield Finding("hold_left", "warning", seen, scene.workloads.hostname(node_id), remedy)


# -- certificates and disks ----------------------------------------------------------------------------------------


def _certificates(scene: Scene) -> Found:
    cluster = scene.swarm.view.get("cluster") or {}
    life = cluster.get("node_certificate_expiry", 90 * _DAY * 10**9) / 10**9
    wanted = min(scene.options["certificate_days"] * _DAY, life * _RENEWED_BEFORE)
    ends = [("certificate", host, disk["certificate_expires"], wanted) for host, disk in scene.on_disk()]
    ends.append(("root_ca", "", cluster.get("root_ca_expires"), scene.options["root_ca_days"] * _DAY))
    for kind, host, end, least in ends:
        if not end:
            continue
        left = moment(end) - scene.play.now
        name = "its node certificate, which is not renewed," if host else "the root CA"
        days = f"{abs(left) / _DAY:.1f} days"
        if left <= 0:
            yield Finding(f"{kind}_expired", "error", f"{name} ended at {end} ({days} ago)", host, REMEDIES[kind])
        elif left < least:
            yield Finding(f"{kind}_expires", "warning", f"{name} ends at {end} ({days} left)", host, REMEDIES[kind])
    if cluster.get("root_rotation_in_progress"):
        yield Finding("root_rotation", "info", "the root CA is being replaced")


def _disks(scene: Scene) -> Found:
    least = scene.options["free_space"]
    for host, disk in scene.on_disk():
        free, snapshot = disk.get("free"), disk.get("snapshot_size") or 0
        if free is not None and free < least:
            seen = f"{_mib(free)} are free where {disk['path']} is, {_mib(least)} are wanted"
            yield Finding("disk_space", "error" if free < _NO_ROOM else "warning", seen, host)
        if snapshot > scene.options["snapshot_size"]:
            seen = f"its raft snapshot has {_mib(snapshot)}, at most {_mib(scene.options['snapshot_size'])} are wanted"
            yield Finding("snapshot_large", "warning", seen, host)


# -- keys, backups, expectations -----------------------------------------------------------------------------------


def _unlock_key(scene: Scene) -> Found:
    if not (scene.swarm.view.get("cluster") or {}).get("autolock"):
        return
    if scene.key is None:
        seen = "autolock is on, and the site has no escrow: nobody can see whether the unlock key is kept"
        yield Finding("escrow_not_configured", "info", seen)
    elif not scene.key.get("unlock_key_fingerprint"):
        seen = f"it is not known whether the unlock key is in the escrow: {scene.key.get('msg') or 'no answer'}"
        yield Finding("unlock_key_unchecked", "warning", seen)
    elif scene.key["unlock_key_fingerprint"] not in [entry["fingerprint"] for entry in scene.key["escrow"]]:
        current = scene.key["unlock_key_fingerprint"]
        seen = f"the current unlock key {current} is not in the escrow: managers that restart may stay locked"
        yield Finding("unlock_key_not_in_escrow", "error", seen)


def _ages(scene: Scene) -> Found:
    """What is older than it may be. Nobody can tell the age of a join token, but that it is not older than the root CA."""
    key, most = scene.key or {}, scene.options["trust_days"]
    kept = {entry["fingerprint"]: entry.get("created") for entry in key.get("escrow") or ()}
    made = (scene.swarm.view.get("cluster") or {}).get("root_ca_issued")
    for name, since, what in (
        ("root_ca_old", made, "the root CA was made {} days ago, and the join tokens may be as old"),
        (
            "unlock_key_old",
            kept.get(key.get("unlock_key_fingerprint")),
            "the escrow has had the unlock key for {} days",
        ),
    ):
        age = days_since(since, scene.play.now) if since else 0.0
        if 0 < most < age:
            yield Finding(name, "warning", f"{what.format(f'{age:.1f}')}; at most {most:g} are wanted")


def _backups(scene: Scene) -> Found:
    hours, now = scene.options["backup_hours"], scene.play.now
    if not hours:
        return
    dated, ahead = _good_archives(scene.archives, scene.swarm.cluster_id, now)
    if ahead:
        last = max(ahead, key=_created)["path"]
        seen = f"{len(ahead)} archive(s), such as {last}, have a time in the future: a clock was ahead"
        yield Finding("backup_from_future", "warning", seen)
    if dated:
        newest = max(dated, key=_created)
        age = (now - moment(_created(newest))) / 3600
        if age > hours:
            seen = f"the newest good archive is {age:.1f} hours old ({newest['path']}), at most {hours:g} are wanted"
            yield Finding("backup_old", "warning", seen)
    elif not ahead:
        bad = sum(not entry["good"] for entry in scene.archives)
        others = f", and {bad} archive(s) that are not good" if bad else ""
        yield Finding("backup_missing", "error", f"there is no good archive of it{others}")


def _expectations(scene: Scene) -> Found:
    expected = scene.options["swarm_expect"]
    for unmet in unmet_expectations(scene.swarm.view, expected) if scene.swarm.host and expected else ():
        yield Finding("not_as_expected", "error", unmet["message"])


CHECKS: tuple[t.Callable[[Scene], Found], ...] = (
    *(_identities, _engines, _quorum, _managers, _down_managers, _numbers, _addresses, _node_list, _defects),
    *(_services, _local_data, _parked, _holds),
    *(_certificates, _disks, _unlock_key, _ages, _backups, _expectations),
)
