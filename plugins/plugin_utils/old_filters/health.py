# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old filters about the health of swarms and their metrics."""

from __future__ import annotations

import collections
import time
import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.plugin_utils import fleet, metrics
from ansible_collections.quorate.swarm.plugins.plugin_utils.old_filters.plays import (
    Addresses,
    Infos,
    play_of,
    register,
    set_variable,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.plan import Answer, Info, Json, Play, part
from ansible_collections.quorate.swarm.plugins.plugin_utils.plans import health

_THRESHOLDS = (
    "fault_tolerance",
    "zone_label",
    "managers_drained",
    "certificate_days",
    "root_ca_days",
    "free_space",
    "snapshot_size",
    "backup_hours",
)


def health_verdict(
    infos: Infos,
    addresses: Addresses,
    *,
    expected: t.Mapping[str, str] | None = None,
    wanted: Info | None = None,
    archives: t.Sequence[Info] | None = None,
    escrow: Infos | None = None,
    expect: t.Sequence[Info] = (),
    fail_on: str = "error",
    now: float | None = None,
) -> Json:
    """The findings of the role health."""
    options = dict(wanted or {})
    for name in options:
        _require_choice("threshold", name, _THRESHOLDS)
    _require_choice("fail_on", fail_on, ("error", "warning", "never"))
    options["swarm_zone_label"] = options.pop("zone_label", "")
    if archives is None:
        options["backup_hours"] = 0
    play = play_of("health", infos, addresses, swarm_expect=expect, fail_on=fail_on, **options)
    for info in play.infos.values():  # a stored result may have the lifetime of certificates in the spec only
        lifetime = ((info.get("cluster") or {}).get("spec") or {}).get("node_certificate_expiry")
        if lifetime:
            info["cluster"] = {"node_certificate_expiry": lifetime, **info["cluster"]}
    play.now = time.time() if now is None else now
    set_variable(play, "swarm_advertise_address", expected or {})
    if escrow:
        _add_escrow(play, escrow)
    register(play, "plan", {**health.plan(play).facts, "again": []})
    register(play, "archives", {"archives": archives})
    verdict = health.judge(play).facts
    register(play, "result", verdict)
    report = health.report(play)
    swarms = fleet.swarms_of(play.infos)
    return {
        "unsettled": [
            f"swarm {swarm.cluster_id}: {reason}"
            for swarm in swarms
            for reason in (*health._disagreements(swarm), *health._in_transit(swarm))
        ],
        "swarms": [_with_counts(judged, swarm) for judged, swarm in zip(verdict["swarms"], swarms)],
        "others": [{**other, "problem": other["problem"] or None} for other in verdict["others"]],
        "worst": verdict["worst"],
        "lines": report.lines,
        "failures": report.failures,
    }


def _add_escrow(play: Play, escrow: Infos) -> None:
    keys = {}
    for host, info in play.infos.items():
        entry = escrow.get(info.cluster_id)
        if entry:
            known = [{"fingerprint": fingerprint} for fingerprint in entry.get("known") or ()]
            keys[host] = Answer(unlock_key_fingerprint=entry.get("current"), escrow=known, msg=entry.get("problem"))
    play.said = {**play.said, "key": keys}
    play.options = {**play.options, "swarm_escrow_file": "(read by the caller)"}


def _with_counts(judged: Info, swarm: fleet.Swarm) -> Json:
    """The old verdict has numbers where today's has the lists of nodes and services."""
    versions = {node.id: node.engine_version for node in swarm.view.nodes}
    return {
        **part(judged, "cluster_id", "host", "worst", "findings", "summary", "quorum", "autolock"),
        **part(judged, "root_ca_expires", "newest_archive"),
        "hosts": sorted(swarm.infos),
        "nodes": dict(collections.Counter(node.state for node in swarm.view.nodes)),
        "services": len(swarm.view.get("services") or ()),
        "services_below": sum(finding["id"] == "service_below_replicas" for finding in judged["findings"]),
        "members": [{**member, "engine_version": versions.get(member["node_id"])} for member in judged["members"]],
    }


def remedy_plan(verdict: Info, infos: Infos, remedy: str) -> list[Json]:
    """A step for each manager that its swarm does not reach."""
    _require_choice("remedy", remedy, ("restart", "reboot", "replace"))
    steps: list[Json] = []
    for swarm in verdict["swarms"]:
        for member in health._in_need(swarm, remedy) if swarm["host"] else ():
            host, node_id, replacement = member["host"], member["node_id"], ""
            if remedy == "replace":
                taken = {step["replacement"] for step in steps}
                replacement = health._replacement(infos[swarm["host"]]["nodes"], node_id, taken)
            steps.append(
                {
                    "cluster_id": swarm["cluster_id"],
                    "actor": swarm["host"],
                    "node_id": node_id,
                    "host": host,
                    "name": host or f"{member['hostname']} ({node_id})",
                    "replacement": replacement,
                    "problem": health._problem(swarm, member, Answer(infos.get(host, {})), remedy, replacement) or None,
                }
            )
    return steps


def prometheus_metrics(result: Info, kind: str, *, now: float | None = None) -> list[metrics.File]:
    """The files for the textfile collector of node_exporter."""
    _require_choice("kind", kind, ("health", "backup", "verify"))
    now = time.time() if now is None else now
    if kind == "backup":
        return [metrics.metrics_of_backup(result)]
    if kind == "verify":
        return metrics.verify_metrics(result["archives"], result["level"], now)
    return [metrics.metrics_of_health(_with_lists(swarm), now) for swarm in result["swarms"]]


def _with_lists(swarm: Info) -> Info:
    if not isinstance(swarm["services"], int):
        return swarm
    nodes = [{"state": state} for state, count in swarm["nodes"].items() for dummy in range(count)]
    return {**swarm, "nodes": nodes, "services": [{}] * swarm["services"]}


def _require_choice(name: str, value: str, choices: t.Sequence[str]) -> None:
    if value not in choices:
        raise Refused("read the arguments", f"there is no {name} {value}", f"Give one of {', '.join(choices)}")
