# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore a lost swarm from an archive on one host, and bring the other nodes back."""

from __future__ import annotations

import os
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import delegation, fleet, host_names, parking
from ansible_collections.quorate.swarm.plugins.plugin_utils.expectation import unmet_expectations
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Plan, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import bring_nodes_back
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans.move_manager import place_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.settings.module_options import as_typed
from ansible_collections.quorate.swarm.plugins.plugin_utils.timeline import Phase, timeline

#: Stands for the ID of a swarm where all keys of the escrow are tried.
ANY = "any"
#: Fields of a service that a restore changes itself, to keep tasks on their nodes.
_PLACEMENT_FIELDS = ("constraints", "platforms", "force_update", "order")
#: The labels that mark a temporary placement, which changes the update settings too.
_OWN_LABELS = "labels.quorate.swarm."


def _host(play: Play) -> str:
    """The host to restore on: restore_host, or the only host of the play."""
    in_play = [host for host in play.hosts if host not in delegation.delegates_of(play)]
    if not play.options["host"] and len(in_play) == 1:
        return in_play[0]
    return host_names.matching([play.options["host"].strip()], in_play)[0]


def mark(play: Play) -> Plan:
    """Decide nothing: the time of this plan starts a phase of the timeline."""
    return Plan()


def begin(play: Play) -> Plan:
    """See that the options make sense, before any host is asked for more than its state."""
    attempted, options, host = "restore a swarm", play.options, _host(play)
    me = None if host in delegation.delegates_of(play) else play.infos.get(host)
    if me is None or me.is_silent:
        cause = (
            f"{host}: {me.why}"
            if me
            else f"{host} is not a manager or worker of this run"
            if host
            else "no host is named"
        )
        remedy = "Set restore_host to the host of the inventory that has the address of the archived manager"
        raise Refused(attempted, cause, remedy)
    if not options["swarm_archive"]:
        raise Refused(attempted, "no archive is named", "Set swarm_archive")
    unmet_expectations({}, options["swarm_expect"])
    # Without a manifest, the state directory in the archive says the same, once a key has opened it, and nobody knows
    # of which swarm.
    level, keys_of = ("raft", ANY) if options["allow_missing_manifest"] else ("manifest", "")
    tries = max(1, (options["swarm_wait_timeout"] or 120) // 3)
    facts = {"level": level, "keys_of": keys_of, "expect": options["swarm_expect"], "tries": tries}
    lost = host_names.matching(options["lost_managers"], play.hosts)
    facts.update(host=host, lost_hosts=[name for name in lost if name in play.hosts])
    return Plan(facts={**facts, **place_of(options), "lost_swarms": _lost_swarms(play)})


def _lost_swarms(play: Play) -> list[str]:
    """The swarms that C(latest) may refer to: that of restore_host, else those of other hosts that have no quorum."""
    own = play.infos[_host(play)].cluster_id
    if own and not play.options["allow_other_cluster"]:
        return [own]
    return [swarm.cluster_id for swarm in fleet.swarms_of(play.infos) if not swarm.host and swarm.cluster_id != own]


def compare(play: Play) -> Plan:
    """See whether there is anything to restore: not on a host that is the archived manager already.

    The facts are C(cluster_id) (of the archive), C(verify) (whether it may be restored), C(unlock) (whether the host is
    locked, and may be what an earlier run has restored) and C(tidy) (whether such a run may have left something).
    """
    options, host, infos = play.options, _host(play), play.everybody()
    archive, me = _archive(play), infos[host]
    if archive["error"] == "wrong_key":
        return Plan(failures=[as_typed(archive["problem"], "restore")])
    manifest = archive["manifest"]
    answer = Plan(facts={"cluster_id": ANY, "verify": True, "unlock": False, "tidy": False})
    if not manifest:
        return answer
    cluster, archived = manifest["cluster"]["id"], manifest["node"]["id"]
    answer.lines.append(f"Archive {_archive_name(play)} of swarm {cluster}")
    answer.facts["cluster_id"] = cluster
    if options["replace_state"]:
        return answer
    is_same = me.cluster_id == cluster and (options["move_address"] or me.node_id == archived)
    # One that was restored, and is on its way to another address, is known by the others as demoted.
    moves = options["move_address"] and any(
        node.id == archived and node.role == "worker"
        for other, info in infos.items()
        if other != host and info.state == "manager" and info.cluster_id == cluster
        for node in info.nodes
    )
    if (me.state == "manager" and is_same) or (me.state in ("worker", "inactive") and moves):
        answer.lines.append(
            f"{host} belongs to this swarm or has been restored already, so the archive will NOT be applied. To replace the "
            "current state with it, add -e restore_replace_state=true"
        )
        answer.facts.update(verify=False, tidy=me.state == "manager")
    answer.facts["unlock"] = me.state == "locked" and is_same
    return answer


def _archive(play: Play) -> Info:
    """What swarm_backup_info has said of the archive."""
    found: list[Info] = [answer["archives"][0] for answer in play.said["archive"].values() if answer.get("archives")]
    if not found:
        raise Refused("read the archive", f"{_host(play)} has not answered", "Run again")
    return found[0]


def _archive_name(play: Play) -> str:
    """The archive as the operator named it, with C(latest) resolved."""
    given: str = play.options["swarm_archive"]
    return os.path.basename(_archive(play)["path"]) if given == "latest" else given


def plan(play: Play) -> Plan:
    """See that the archive can be restored, and that no other manager of its swarm can be alive.

    The facts are C(through) (the host through which the others come back, empty in check mode),
    C(restore) (whether it is restored now), C(tidy) (whether an earlier run may have left something) and C(rotate) (the
    fingerprint of the key that whoever has the archive may have, by the ID of its swarm). Before a restore, C(trust) has the
    lines about revoked credentials, which the report repeats.
    """
    host, compared = _host(play), play.result("compare")
    manifest = _archive(play)["manifest"] or {}
    may_rotate = manifest.get("autolock") and play.options["rotate_unlock_key"] and play.has_escrow and not play.check
    # The swarm of an earlier moment may have another key than the archive.
    key = "" if play.options["at"] and compared["verify"] else manifest.get("unlock_key_fingerprint")
    rotate = {manifest["cluster"]["id"]: key} if may_rotate else {}
    answer = Plan(facts={"through": host, "restore": False, **part(compared, "tidy", "cluster_id"), "rotate": rotate})
    if not compared["verify"]:
        return answer
    checked = next(iter(play.said["checked"].values()))
    if "cluster_id" not in checked:
        if _is_there(play, checked):
            answer.facts["tidy"] = checked["error_details"]["state"] == "manager"
            answer.lines.append(f"{host} has been restored already, and has to find the other managers")
            return answer
        return Plan(failures=[checked.get("msg") or f"{host}: {checked.why}"])
    cluster, infos, lost = checked["cluster_id"], play.latest("swarm_managers_group"), play.options["lost_managers"]
    fence = _fence(play, checked)
    if fence["reasons"]:
        cause = "another manager of it may be alive, and the two would take each other over and lose writes"
        raise Refused(f"restore swarm {cluster}", ". ".join([cause, *fence["reasons"]]), "Nothing was changed")
    spare = [
        other
        for other in infos.keys() - {host, *host_names.matching(lost, infos)}
        if infos[other].state in ("inactive", "daemon_down")
    ]
    if checked["lent"] and not spare:
        cause = f"it does not have the address {checked['address']}, and a manager cannot change its address alone"
        remedy = f"Add a second host to the group {play.options['swarm_managers_group']}, which has an engine and is in no swarm"
        raise Refused(f"restore swarm {cluster} on {host}", cause, f"{remedy}, or restore on a host with that address")
    answer.lines += [
        f"proven stopped, or no part of this swarm: {', '.join(fence['stopped']) or 'no other host'}",
        f"named as lost: {', '.join(fence['lost']) or 'none'}",
    ]
    made = checked["manifest"].get("created") or "when the archive was made"
    point = checked.get("point")
    if point:
        made = f"at raft log entry {point['index']} (restore_at: {play.options['at']})"
        answer.lines += point["summary"]
    answer.lines += checked.get("impact", ())
    answer.facts["trust"] = _trust_lines(play, checked)
    answer.lines += answer.facts["trust"]
    steps = [f"The restore will make {host} the first manager of swarm {cluster} as it was {made}"]
    if play.everybody()[host].state != "inactive":
        steps.append("put aside the swarm state that is there")
    if checked["lent"]:
        steps.append(f"lend this host the address {checked['address']} until the manager has moved to one of its own")
    others = "bring the managers and workers of the inventory back" if play.options["join"] else "join no further host"
    answer.intent = f"{', '.join(steps)}, and {others}."
    answer.facts.update(through="" if play.check else host, restore=not play.check, cluster_id=cluster)
    return answer


def _trust_lines(play: Play, restored: Answer) -> list[str]:
    """Warn about revoked credentials that are valid again, from a result of swarm_restore and the hosts before the restore."""
    archived_ca = (_archive(play)["manifest"] or {}).get("cluster", {}).get("root_ca_sha256")
    with_other_ca = [
        host
        for host, info in play.infos.items()
        if info.cluster_id == restored["cluster_id"] and info.disk.get("root_ca_sha256") not in (None, archived_ca)
    ]
    renew = "ansible-playbook quorate.swarm.renew_trust -e renew_trust_older_than=0 -e renew_trust_confirmed=true"
    if archived_ca and with_other_ca:
        revoked = f"a revoked root CA and its join tokens (another root CA was found on {', '.join(with_other_ca)})"
    elif restored.get("revoked_join_tokens"):
        revoked = " and ".join(f"a revoked {role} join token" for role in restored["revoked_join_tokens"])
    else:
        return [
            f"The archive brings back its root CA and join tokens. If you rotated them since, run after the restore: {renew}"
        ]
    return [
        f"WARNING: the archive brings back {revoked}. Whoever has such a token can join. Run after the restore: {renew}"
    ]


def resume(play: Play) -> Plan:
    """Refuse to take a running swarm for the result of an earlier run, unless it has the objects of restore_at."""
    different = [
        f"{event['kind'][:-1]} {event['name']}"
        for event in play.result("differences")["events"]
        if event["action"] != "update" or not _is_placement(event["changes"])
    ]
    if different:
        raise Refused(
            f"restore the swarm to '{play.options['at']}'",
            f"{_host(play)} already runs this swarm, which differs from that point in: {', '.join(different)}",
            "Add -e restore_replace_state=true to replace its state, or omit restore_at to only bring the other nodes back",
        )
    return Plan(
        lines=[f"Apart from task placement, the services, networks, secrets and configs match '{play.options['at']}'"]
    )


def _is_placement(fields: t.Collection[str]) -> bool:
    """Whether a restore may have changed these fields of a service itself."""
    is_temporary = any(field.startswith(_OWN_LABELS) for field in fields)
    own = (*_PLACEMENT_FIELDS, _OWN_LABELS, "update.") if is_temporary else _PLACEMENT_FIELDS
    return all(field.startswith(own) for field in fields)


def _is_there(play: Play, refused: Answer) -> bool:
    """Whether the host is what an earlier run has restored, although it was locked, or has no quorum yet.

    That one had let a second manager join, without which there is none: the archive does not know it.
    """
    cluster, host, infos = play.result("compare")["cluster_id"], _host(play), play.everybody()
    state = (refused.get("error_details") or {}).get("state")
    if play.options["replace_state"] or infos[host].cluster_id != cluster:
        return False
    archived = {node["id"] for node in _archive(play)["manifest"]["inventory"]["nodes"]}
    joined = {info.node_id for other, info in infos.items() if other != host} - archived
    return state == "manager" or (state in fleet.LEADERLESS and not joined.isdisjoint(infos[host].known_managers))


def _fence(play: Play, checked: Answer) -> dict[str, list[str]]:
    """Whether every other manager is proven stopped, or named as lost."""
    host, workers = _host(play), play.latest("swarm_workers_group")
    # A worker of the inventory may still run as a manager.
    running = {other: workers[other] for other in bring_nodes_back.members(workers, checked["cluster_id"])}
    # Where this host is lent the address, the archived manager was another one, unless its state is on this disk.
    is_other = checked["lent"] and play.everybody()[host].node_id != checked["node_id"]
    return fleet.fence_plan(
        {**running, **play.latest("swarm_managers_group")},
        target=host,
        cluster_id=checked["cluster_id"],
        node_id="" if is_other else checked["node_id"],
        managers=checked["managers"],
        peers=checked["peers"],
        lost=play.options["lost_managers"],
        variable="restore_lost_managers",
    )


def report(play: Play) -> Plan:
    """Say what was archived beside what is there now, and fail where that is not all that was wanted."""
    options, manifest, decided = play.options, _archive(play)["manifest"] or {}, play.result("plan")
    result = next((answer for answer in play.said["result"].values() if "inventory" in answer), Answer())
    answer = bring_nodes_back.outcome(play, before=_expected_inventory(play, result), lost=options["lost_managers"])
    if result:
        answer.lines.append(f"Restored {_archive_name(play)} of swarm {decided['cluster_id']}")
        answer.lines += result["point"]["summary"] if result["point"] else []
        answer.lines += decided["trust"]
    volumes = [volume["name"] for volume in manifest.get("inventory", {}).get("volumes", ())]
    if volumes:
        answer.lines.append(
            f"The archive has the definitions of these cluster volumes, not their data: {', '.join(volumes)}"
        )
    seen = next((answer for answer in play.said["expected"].values() if "state" in answer), None)
    unmet = unmet_expectations(seen, options["swarm_expect"]) if seen else []
    if unmet:
        told = "; ".join(each["message"] for each in unmet)
        answer.failures.append(f"The swarm is restored, but it is not as expected: {told}")
    if manifest.get("autolock") and options["rotate_unlock_key"] and not decided["rotate"]:
        answer.lines.append(
            "the unlock key was not rotated, because there is no escrow that could keep the new one. Rotate it: "
            "whoever has the archive and its key can read all secrets of the swarm"
        )
    answer.stats = {
        "good": not answer.failures,
        "parked": parking.still_parked(play),
        "restored": bool(result),
        "cluster_id": decided["cluster_id"],
        "host": _host(play),
        "archive": _archive_name(play),
    }
    if result.get("point"):
        answer.stats["point"] = result["point"]
    return answer


def _expected_inventory(play: Play, result: Answer) -> Info | None:
    """What the report compares the swarm with. The manifest describes the end of the archive's log, not restore_at."""
    archived: Info | None = (_archive(play)["manifest"] or {}).get("inventory")
    if not archived or not play.options["at"]:
        return archived
    # swarm_restore has verified its inventory against the point in time. If it did not run, resume() has compared the swarm.
    restored: Info = result.get("inventory") or play.result("after")
    return {**restored, "nodes": archived["nodes"]}


def times(play: Play) -> Plan:
    """Account for the time of the whole run."""

    def after(name: str, title: str, steps: t.Sequence[Info] = ()) -> Phase:
        return Phase(title, play.result(name)["decided_at"], steps)

    work = (
        "restore the manager and move it to its own address" if play.options["move_address"] else "restore the manager"
    )
    phases = [
        after("start", "inspect the hosts"),
        after("begin", "fetch the archive"),
        after("compare", "verify the archive and fence the other managers"),
        after("plan", work, play.result("result").get("steps") or ()),
        *(Phase(title, began) for title, began in bring_nodes_back.timeline(play)),
    ]
    if play.result("expecting"):
        phases.append(after("expecting", "wait for swarm_expect"))
    if play.result("plan")["rotate"] and not play.result("report")["failures"]:
        phases.append(after("report", "rotate the unlock key"))
    return Plan(lines=timeline(phases, play.now))
