# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Old filters about the rotation of unlock keys."""

from __future__ import annotations

import typing as t

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.results.escrow import EscrowEntry
from ansible_collections.quorate.swarm.plugins.module_utils.results.unlock_key import UnlockKeyResult
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.filters.plays import (
    Addresses,
    Infos,
    answers_of,
    other_host,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.compat.partial_results import PartialOutcome, decode_partial
from ansible_collections.quorate.swarm.plugins.plugin_utils.keys.rotation import (
    Rotation,
    new_rotations,
    verification_failures,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.options.rotate_unlock_key import (
    RotateUnlockKeyOptions,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import Swarm, strays

_NO_SWARM = Swarm("", {}, None, "")


def rotation_plan(infos: Infos, *, missing: object = (), addresses: Addresses | None = None) -> Json:
    """The managers of each swarm that take part, and those that are away."""
    away = parse_list(missing)
    everybody = answers_of(infos, addresses)
    managers = {host: info for host, info in everybody.items() if info.state != "worker"}
    rotations = new_rotations(managers, lambda swarm: RotateUnlockKeyOptions(missing_managers=away))
    swarms = [
        {
            "cluster_id": rotation.swarm.cluster_id,
            "host": None if rotation.swarm.problem else rotation.swarm.host,
            "hosts": rotation.hosts,
            "missing": rotation.missing,
            "problem": rotation.problem or None,
        }
        for rotation in rotations
    ]
    problems = strays(everybody, [rotation.swarm for rotation in rotations])
    others = []
    for host, problem in problems.items():
        is_expected = everybody[host].aliases.isdisjoint(away)
        others.append(other_host(host, everybody[host], problem if is_expected else None))
    return {"swarms": swarms, "others": others}


def rotation_step(
    entries: t.Sequence[Json],
    *,
    current: str | None,
    missing: t.Sequence[str] = (),
    autolock: str = "unchanged",
    policy: str = "always",
    anew: bool = False,
) -> Json:
    """The options for swarm_unlock_key, given the entries of the escrow."""
    rotation = Rotation(_NO_SWARM, missing=list(missing), current=current)
    rotation.record_escrow(decode_partial(EscrowEntry, entry) for entry in entries)
    is_unfinished = bool(rotation.older) and current is not None and (rotation.created is None or not missing)
    interrupted = is_unfinished and not anew and autolock == "unchanged"
    return {
        "rotate": "never" if interrupted or autolock != "unchanged" else policy,
        "autolock": {"enabled": True, "disabled": False}.get(autolock),
        "created": rotation.created,
        "needed": rotation.older,
        "interrupted": interrupted,
    }


def rotation_unproven(results: t.Sequence[Json], *, current: str | None) -> list[str]:
    """A reason for each manager whose disk does not show the current key."""
    outcomes = {
        result["__rotate_unlock_key_host"]: PartialOutcome(
            UnlockKeyResult, {**result, "failed": not result.get("key_file")}
        )
        for result in results
    }
    return verification_failures(outcomes, outcomes, current)


def rotation_result(plan: t.Mapping[str, t.Any], outcomes: Infos) -> Json:
    """The outcome of a rotation as values."""
    swarms = []
    for swarm in plan["swarms"]:
        outcome = outcomes.get(swarm["host"]) or {}
        problem = _problem(swarm, outcome) or "; ".join(outcome["unproven"])
        keys = _key_fields(outcome)
        swarms.append(
            {
                "cluster_id": swarm.get("cluster_id"),
                "host": swarm["host"],
                "good": not problem,
                "problem": problem,
                **keys,
            }
        )
    good = bool(swarms) and not any(entry["problem"] for entry in [*swarms, *plan["others"]])
    return {"good": good, "swarms": swarms}


def rotation_report(plan: t.Mapping[str, t.Any], outcomes: Infos) -> Json:
    """The outcome of a rotation as lines: for each swarm the change, then the verification."""
    lines = []
    failures = []
    for swarm in plan["swarms"]:
        outcome = outcomes.get(swarm["host"]) or {}
        subject = f"swarm {swarm['cluster_id']}"
        change, verification = _describe_rotation(swarm, outcome)
        problem = _problem(swarm, outcome)
        if not problem and outcome["unproven"]:
            problem = f"not proven: {'; '.join(outcome['unproven'])}; fix this, then run again"
        if outcome.get("change"):
            lines.append(f"{subject}: {change}")
        if problem:
            failures.append(f"{subject}: FAILED: {problem}")
        else:
            lines.append(f"{subject}: {verification}")
    failures += [f"host {other['host']}: FAILED: {other['problem']}" for other in plan["others"] if other["problem"]]
    if not plan["swarms"] and not failures:
        failures.append("FAILED: no swarm was found: no host of this play is a manager")
    return {"lines": lines + failures, "failures": failures}


def _problem(swarm: t.Mapping[str, t.Any], outcome: t.Mapping[str, t.Any]) -> str:
    return swarm["problem"] or outcome.get("problem") or ("" if outcome else "its host was lost meanwhile; run again")


def _describe_rotation(swarm: t.Mapping[str, t.Any], outcome: t.Mapping[str, t.Any]) -> tuple[str, str]:
    check = bool(outcome.get("check"))
    keys = _key_fields(outcome)
    change = Rotation(_NO_SWARM, **keys).describe_change(check=check)
    if outcome.get("interrupted"):
        change = change.replace("as before", "of a rotation that was interrupted before")
    verified = Rotation(
        _NO_SWARM,
        hosts=outcome.get("proven") or [],
        missing=swarm["missing"],
        older=outcome.get("needed" if swarm["missing"] else "retired") or [],
        current=keys["current"],
    )
    return change, verified.describe_verification(check=check)


def _key_fields(outcome: t.Mapping[str, t.Any]) -> Json:
    return {name: outcome.get(name) for name in ("change", "previous", "current")}
