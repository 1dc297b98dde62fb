# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore a lost swarm from an archive on one host, and bring the other nodes back."""

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import time_spent
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.expectation import unmet_expectations
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Plan, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import bring_nodes_back
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans.move_manager import place_of
from ansible_collections.quorate.swarm.plugins.plugin_utils.variables import as_typed

#: Stands for the ID of a swarm where all keys of the escrow are tried.
ANY = "any"


def begin(play: Play) -> Plan:
    """See that the options make sense, before any host is asked for more than its state."""
    attempted, options, host = "restore a swarm", play.options, play.options["host"]
    me = play.infos.get(host)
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
    facts = {"began": play.now, "level": level, "keys_of": keys_of, "expect": options["swarm_expect"], "tries": tries}
    return Plan(facts={**facts, **place_of(options)})


def compare(play: Play) -> Plan:
    """See whether there is anything to restore: not on a host that is the archived manager already.

    The facts are C(cluster_id) (of the archive), C(verify) (whether it may be restored), C(unlock) (whether the host is
    locked, and may be what an earlier run has restored) and C(tidy) (whether such a run may have left something).
    """
    options, host, infos = play.options, play.options["host"], play.everybody()
    archive, me = _archive(play), infos[host]
    if archive["error"] == "wrong_key":
        return Plan(failures=[as_typed(archive["problem"], "restore")])
    manifest = archive["manifest"]
    answer = Plan(facts={"cluster_id": ANY, "verify": True, "unlock": False, "tidy": False})
    if not manifest:
        return answer
    cluster, archived = manifest["cluster"]["id"], manifest["node"]["id"]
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
        answer.lines.append(f"{host} has been restored already, and stays as it is")
        answer.facts.update(verify=False, tidy=me.state == "manager")
    answer.facts["unlock"] = me.state == "locked" and is_same
    return answer


def _archive(play: Play) -> Info:
    """What swarm_backup_info has said of the archive."""
    found: list[Info] = [answer["archives"][0] for answer in play.said["archive"].values() if answer.get("archives")]
    if not found:
        raise Refused("read the archive", f"{play.options['host']} has not answered", "Run again")
    return found[0]


def plan(play: Play) -> Plan:
    """See that the archive can be restored, and that no other manager of its swarm can be alive.

    The facts are C(through) (the host through which the others come back, empty in check mode),
    C(restore) (whether it is restored now), C(tidy) (whether an earlier run may have left something) and C(rotate) (the
    fingerprint of the key that whoever has the archive may have, by the ID of its swarm).
    """
    host, compared = play.options["host"], play.result("compare")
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
    spare = [other for other in infos.keys() - {host, *lost} if infos[other].state in ("inactive", "daemon_down")]
    if checked["lent"] and not spare:
        cause = f"it does not have the address {checked['address']}, and a manager cannot change its address alone"
        remedy = f"Add a second host to the group {play.options['swarm_managers_group']}, which has an engine and is in no swarm"
        raise Refused(f"restore swarm {cluster} on {host}", cause, f"{remedy}, or restore on a host with that address")
    answer.lines += [
        f"proven stopped, or no part of this swarm: {', '.join(fence['stopped']) or 'no other host'}",
        f"named as lost: {', '.join(fence['lost']) or 'none'}",
    ]
    made = play.options["at"] or checked["manifest"].get("created") or "when the archive was made"
    steps = [f"The restore makes {host} the first manager of swarm {cluster} as it was {made}"]
    if play.everybody()[host].state != "inactive":
        steps.append("puts aside the swarm state that is there")
    if checked["lent"]:
        steps.append(f"lends this host the address {checked['address']} until the manager was moved to one of its own")
    answer.intent = f"{', '.join(steps)}, and brings the managers and workers of the inventory back."
    answer.facts.update(through="" if play.check else host, restore=not play.check, cluster_id=cluster)
    return answer


def _is_there(play: Play, refused: Answer) -> bool:
    """Whether the host is what an earlier run has restored, although it was locked, or has no quorum yet.

    That one had let a second manager join, without which there is none: the archive does not know it.
    """
    cluster, host, infos = play.result("compare")["cluster_id"], play.options["host"], play.everybody()
    state = (refused.get("error_details") or {}).get("state")
    if play.options["replace_state"] or infos[host].cluster_id != cluster:
        return False
    archived = {node["id"] for node in _archive(play)["manifest"]["inventory"]["nodes"]}
    joined = {info.node_id for other, info in infos.items() if other != host} - archived
    return state == "manager" or (state in fleet.LEADERLESS and not joined.isdisjoint(infos[host].known_managers))


def _fence(play: Play, checked: Answer) -> dict[str, list[str]]:
    """Whether every other manager is proven stopped, or named as lost."""
    host, workers = play.options["host"], play.latest("swarm_workers_group")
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
    answer = bring_nodes_back.report(play, before=manifest.get("inventory"), lost=options["lost_managers"])
    seen = next((answer for answer in play.said["expected"].values() if "state" in answer), None)
    unmet = unmet_expectations(seen, options["swarm_expect"]) if seen else []
    if unmet:
        told = "; ".join(each["message"] for each in unmet)
        answer.failures.append(f"The swarm is restored, but it is not as expected: {told}")
    if manifest.get("autolock") and options["rotate_unlock_key"] and not decided["rotate"]:
        answer.lines.append(
            "the unlock key is not rotated, because there is no escrow that could keep the new one. Rotate it: "
            "whoever has the archive and its key can read all secrets of the swarm"
        )
    answer.lines.append(time_spent(result.get("steps") or (), seconds=play.now - play.result("begin")["began"]))
    answer.stats = {
        "good": not answer.failures,
        "restored": bool(result),
        "cluster_id": decided["cluster_id"],
        "host": options["host"],
        "archive": options["swarm_archive"],
    }
    return answer
