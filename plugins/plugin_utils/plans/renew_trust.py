# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renew all that the nodes of a swarm trust: its root CA, both join tokens and its unlock key.

The root CA comes last, and its certificate has a date. So a run that was interrupted is finished by the next one, and what is
young is left alone.
"""

from __future__ import annotations

import os
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.archive.manifest import (
    ENCRYPTED,
    cluster_of_name,
    time_of_name,
)
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.moment import days_since, moment
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet
from ansible_collections.quorate.swarm.plugins.plugin_utils.copies import copy_plan
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Plan, Play

_ATTEMPTED = "renew the root CA, the join tokens and the unlock key"
#: Entry points of the role swarm whose settings this plan reads, beside those of all operations.
SETTINGS = ("copy",)
#: Seconds by which the certificate of a root CA may be dated before its creation.
_BACKDATED = 360


def plan(play: Play) -> Plan:
    """See that every node is there, and decide which swarms are renewed, each by the manager that speaks for it.

    Facts: C(unlock_keys), the swarms whose unlock key is rotated; and C(former), for each host the root CA that is replaced.
    """
    answer = Plan(facts={"unlock_keys": {}, "former": {}})
    swarms, renewed = fleet.swarms_of(play.infos), []
    problems = [problem for swarm in swarms for problem in _absences(swarm)]
    problems += [f"{host}: {problem}" for host, problem in fleet.strays(play.infos, swarms).items() if problem]
    if problems or not swarms:
        raise Refused(
            _ATTEMPTED,
            "; ".join(problems) or "no host of this play is a manager",
            "Every node needs a new certificate: bring it back, or remove it with quorate.swarm.remove_node; and run this on "
            "the hosts of all nodes. Nothing was changed",
        )
    for swarm in swarms:
        cluster = swarm.view["cluster"]
        age = days_since(cluster["root_ca_issued"], play.now)
        if not cluster["root_rotation_in_progress"] and age < play.options["older_than"]:
            answer.lines.append(
                f"swarm {swarm.cluster_id}: its root CA is {age:.1f} days old, and stays. Set renew_trust_older_than to 0 to "
                "renew it all the same"
            )
            continue
        renewed.append(f"{swarm.cluster_id} ({', '.join(swarm.infos)})")
        answer.steps[str(swarm.host)] = swarm.cluster_id
        answer.facts["former"].update(dict.fromkeys(swarm.infos, cluster["root_ca_sha256"]))
        if cluster["autolock"]:
            answer.facts["unlock_keys"][swarm.cluster_id] = ""
    if answer.facts["unlock_keys"] and not play.has_escrow:
        raise Refused(_ATTEMPTED, "there is no escrow that keeps the unlock key", "Set swarm_escrow_file")
    if renewed:
        answer.intent = (
            f"Swarm {' and '.join(renewed)} will get a new root CA, new join tokens and, with autolock, a new unlock key. From "
            "then on no host joins with an old token, so scripts and templates need the new ones; and archives from before "
            "need the unlock keys from before, which the escrow keeps."
        )
    return answer


def prove(play: Play) -> Plan:
    """See that every node has a certificate of the new root CA, and that no join token is from before."""
    answer = Plan()
    for swarm in fleet.swarms_of(play.said["now"]):
        cluster = swarm.view.get("cluster") or {}
        problems = [made.cause for host, made in play.said["made"].items() if host in swarm.infos]
        problems += _absences(swarm)
        problems += [_flaw(host, info, cluster) for host, info in swarm.infos.items() if cluster]
        problems += [] if cluster.get("join_tokens_name_root_ca") else ["its join tokens are not those of its root CA"]
        found = "; ".join(filter(None, problems))
        if found:
            answer.failures.append(f"swarm {swarm.cluster_id}: {found}. Fix this, then run again.")
            continue
        if not _was_renewed(play, swarm):
            answer.lines.append(
                f"swarm {swarm.cluster_id}: nothing was renewed. Its root CA, join tokens and unlock key remain valid"
            )
            continue
        answer.lines.append(
            f"swarm {swarm.cluster_id}: {', '.join(swarm.infos)} have certificates of the root CA "
            f"{cluster['root_ca_sha256'][:16]}… of {cluster['root_ca_issued']}. Both join tokens belong to it, so older ones are "
            "refused"
        )
    return answer


def _was_renewed(play: Play, swarm: fleet.Swarm) -> bool:
    return any(made.get("changed") for host, made in play.said["made"].items() if host in swarm.infos)


def places(play: Play) -> Plan:
    """Give each manager the entries of swarm_copies that it lists. One manager is enough for those on a named host."""
    managers = [host for host, info in play.said["now"].items() if info.state == "manager"]
    copies = copy_plan(play)
    return Plan(steps={host: [copy for copy in copies if not copy["host"] or host == managers[0]] for host in managers})


def archives(play: Play) -> Plan:
    """List the archives with keys from before, and say whether a backup is needed.

    Facts: C(backup), where a swarm has no archive with its present keys.
    """
    answer = Plan(facts={"backup": False})
    for swarm in fleet.swarms_of(play.said["now"]):
        current, is_kept = swarm.view["cluster"]["root_ca_sha256"], False
        up_to_date = set()
        for host in swarm.infos:
            older: dict[str, list[str]] = {}
            for archive in play.said["listed"].get(host, Answer()).get("archives") or ():
                manifest = archive["manifest"]
                if not manifest or manifest["cluster"]["id"] != swarm.cluster_id:
                    continue
                if manifest["cluster"]["root_ca_sha256"] == current:
                    is_kept = is_kept or archive["good"]
                    up_to_date.add(os.path.basename(archive["path"]))
                else:
                    older.setdefault(manifest["unlock_key_fingerprint"] or "no key", []).append(archive["path"])
            for key, paths in older.items():
                answer.lines.append(
                    f"archives on {host} with the keys from before, opened by {key}: {', '.join(paths)}"
                )
        answer.lines += dict.fromkeys(_older_copies(play, swarm, up_to_date))
        answer.facts["backup"] |= not is_kept and play.options["confirmed"]
    return answer


def _older_copies(play: Play, swarm: fleet.Swarm, up_to_date: t.Container[str]) -> t.Iterator[str]:
    """List the copies that predate the root CA. They may be encrypted, so their file names decide."""
    rotated = moment(swarm.view["cluster"]["root_ca_issued"]) + _BACKDATED
    for listings in play.said.get("copies", {}).values():
        for listed in map(Answer, listings.get("results") or ()):
            target = listed["item"]["target"]
            if listed.cause:
                yield f"{target} may hold copies with the keys from before, but could not be listed: {listed.cause}"
                continue
            older = [
                name
                for name in map(os.path.basename, listed["archives"])
                if cluster_of_name(name) == swarm.cluster_id
                and name.removesuffix(ENCRYPTED) not in up_to_date
                and (_was_renewed(play, swarm) or moment(time_of_name(name)) < rotated)
            ]
            if older:
                yield f"copies in {target} with the keys from before: {', '.join(older)}"


def _absences(swarm: fleet.Swarm) -> t.Iterator[str]:
    """Why nodes of a swarm cannot get a new certificate, or nobody could see it."""
    if swarm.problem or not swarm.host:
        yield f"swarm {swarm.cluster_id}: {swarm.problem}"
        return
    hosts = fleet.hosts_of(swarm.infos, swarm.view.nodes)
    for node in swarm.view.nodes:
        host = hosts.get(node.id, "")
        info = swarm.infos.get(host, Answer())
        if host and info.state not in ("manager", "worker"):
            yield f"{host}: {info.why}"
        elif not node.is_back:
            yield f"node {node.name} is {'unreachable' if node.state == 'ready' else node.state}"
        elif not host:
            yield f"node {node.name} is not a host of this play"
        elif not info.disk.get("node_id"):
            yield f"{host}: its certificate cannot be read, for which root and python3-cryptography are needed"


def _flaw(host: str, info: Answer, cluster: Info) -> str:
    """What is wrong with the certificate of a host; empty when it is of the root CA that the swarm has."""
    if info.disk.get("root_ca_sha256") != cluster["root_ca_sha256"]:
        return f"{host} still trusts another root CA"
    return f"{host}: {info.disk['problems'][0]}" if info.disk["problems"] else ""
