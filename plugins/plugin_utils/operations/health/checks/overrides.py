# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Report the temporary changes that a running or interrupted operation has made to services."""

import collections
import typing as t

from .....module_utils import say
from .....module_utils.encoding import Json
from .....module_utils.engine.model import replicas_of
from .....module_utils.engine.services.placement import constraints_of
from .....module_utils.workloads.move_record import FINISH_MOVE, is_being_moved
from .....module_utils.workloads.overrides.draining_label import DRAINING, drained_nodes, without_draining
from .....module_utils.workloads.overrides.hold_label import HOLD, Hold
from .....module_utils.workloads.overrides.parking_label import PARKED
from .....module_utils.workloads.overrides.placing_label import PLACING
from .....module_utils.workloads.overrides.record_label import UNREADABLE, unreadable_remedy
from .....module_utils.workloads.overrides.registry import overrides_of, unreadable_labels
from .....module_utils.workloads.overrides.restoring_label import RESTORING, restored_point
from .....module_utils.workloads.overrides.returning_label import RETURNING, recorded_return
from .....module_utils.workloads.overrides.scaled_label import SCALED, scaled_back
from .....module_utils.workloads.overrides.spec_edits import exclusions
from .....module_utils.workloads.overrides.unstarted_label import UNSTARTED
from ....stores.points.backup.service_commands import send_back_command
from ....stores.points.choice.kept_choice import IMAGE_ONLY, recorded_choice
from ....stores.points.restore.undoing import CANCEL, options_to_finish
from ....swarm.applications.data_advice import BRING_NODES_BACK
from ....swarm.health.finding import Finding, Findings
from ..context import Context

_CHANGE_LEFT = ("temporary_change_left", "warning")
#: The labels whose findings have another ID and severity. Users accept findings and alert on them by ID.
_OWN_IDS = {
    HOLD: ("hold_left", "warning"),
    PARKED: ("service_parked", "warning"),
    RESTORING: ("data_restore_unfinished", "error"),
    RETURNING: ("data_restore_unfinished", "error"),
}
#: The remedy for a label is wrong while the service has one of these too, so only that one is reported.
_WAITS_FOR = {
    PLACING: {RESTORING},
    DRAINING: {PARKED, PLACING},
    SCALED: {PARKED, PLACING},
    UNSTARTED: {PARKED, PLACING, RESTORING},
    RETURNING: {RESTORING},
}


def check_temporary_changes(context: Context) -> Findings:
    for service in context.workloads.services:
        yield from _changes_of(service["Spec"])
    yield from _holds(context)
    yield from _guarded_volumes(context)


def check_owed_hooks(context: Context) -> Findings:
    names = {service["Spec"]["Name"] for service in context.workloads.services}
    for host, info in sorted(context.swarm.infos.items()):
        owed = info.facts.symptoms.owed_hooks if info.facts.symptoms else {}
        for name in sorted(names.intersection(owed)):
            what = f"its command after a backup is owed on {host} since {owed[name]}, so it may still be in maintenance"
            remedy = say.text(t"A backup runs that command first: {context.limited(say.playbook('backup_data'))}")
            yield Finding("backup_hook_owed", "error", what, name, remedy=remedy)


def _guarded_volumes(context: Context) -> Findings:
    for host, storage in sorted(context.storage.items()):
        if storage.guarded:
            what = f"these volumes cannot be mounted until a restore brings their data: {', '.join(storage.guarded)}"
            data = ",".join(f"volume/{name}" for name in storage.guarded)
            remedy = say.text(
                t"Unless the restore is still running, run it again, or run: "
                t"{say.playbook('restore_data', {'restore_data': data})}. To give up that data: {CANCEL}"
            )
            yield Finding(*_OWN_IDS[RESTORING], what, host, remedy=remedy)


def _changes_of(spec: Json) -> Findings:
    labels = overrides_of(spec)
    unreadable = unreadable_labels(spec)
    for label in labels:
        if label in unreadable:
            what = f"the label {label} is unreadable: {UNREADABLE}"
            remedy = unreadable_remedy(spec, label)
        elif label == RESTORING and is_being_moved(spec):
            continue  # moves.py reports it
        elif label == HOLD or _WAITS_FOR.get(label, set()).intersection(labels):
            continue
        else:
            what, remedy = _ADVICE[label](spec)
        finding_id, severity = _OWN_IDS.get(label, _CHANGE_LEFT)
        yield Finding(finding_id, severity, what, spec["Name"], remedy=remedy)


def _holds(context: Context) -> Findings:
    """Report held tasks in one finding for each node, because its holds are released together."""
    specs = [service["Spec"] for service in context.workloads.services]
    labelled = [(f"service {spec['Name']}", spec.get("Labels")) for spec in specs]
    labelled += [("the node itself", node.labels) for node in context.nodes]
    by_node: dict[str, dict[str, Hold]] = collections.defaultdict(dict)
    for name, labels in labelled:
        hold = Hold.of(labels)
        if hold is not None:
            by_node[hold.node][name] = hold
    for node_id, holds in sorted(by_node.items()):
        since = min(hold.since for hold in holds.values())
        what = f"an operation has held tasks on this node since {since} ({', '.join(sorted(holds))})"
        release = say.module(context.swarm.host or "MANAGER", "swarm_hold", f"node={node_id} state=absent")
        remedy = say.text(t"If that operation was interrupted, run it again, or bring the node back and run: {release}")
        if any(hold.move for hold in holds.values()):
            remedy = say.text(t"A move of data needs the hold. Unless it is still running: {FINISH_MOVE}")
        yield Finding(*_OWN_IDS[HOLD], what, say.node(context.workloads.hostname(node_id)), remedy=remedy)


def _parked(spec: Json) -> tuple[str, str]:
    what = "the service is parked after a restore or recovery, which can keep its tasks from starting"
    return what, say.text(t"Release it: {BRING_NODES_BACK}")


def _describe_placement(spec: Json) -> tuple[str, str]:
    what = "a run has begun to place its tasks, so the service is confined to some nodes and may lack replicas"
    return what, say.text(t"If that run was interrupted, run it again, or run: {send_back_command(spec['Name'])}")


def _describe_restore(spec: Json) -> tuple[str, str]:
    what = "restore_data has stopped the service and has not finished, so its data may be half restored"
    kind = "image" if recorded_choice(spec) == IMAGE_ONLY else "service"
    in_place = options_to_finish(spec)
    options = in_place or say.options({"restore_data": say.text(t"{kind}/{spec['Name']}")})
    point = say.options({"swarm_recovery_point": restored_point(spec)})
    again = say.command(t"{say.playbook('restore_data')} {options} {point}")
    cancel = "Or, unless overwriting has begun, cancel it" if in_place else "Or cancel it"
    return what, say.text(t"Unless it is still running, run it again: {again}. {cancel}: {CANCEL}")


def _describe_return(spec: Json) -> tuple[str, str]:
    what = "bring_back has stopped the service and has not finished, so its data may be half restored"
    objects, at = recorded_return(spec)
    again = (
        say.playbook("bring_back", {"bring_back": objects, "bring_back_at": at})
        if at
        else "the same command, with the same backup"
    )
    return what, say.text(t"Unless that run is still going on, repeat it: {again}")


def _describe_drain(spec: Json) -> tuple[str, str]:
    added = exclusions(drained_nodes(spec))
    options = []
    for constraint in added:
        if constraint not in constraints_of(without_draining(spec)):  # the option would remove the user's copy too
            options += ["--constraint-rm", constraint]
    what = f"a drain has constrained the service temporarily ({', '.join(added)})"
    return what, _undo_remedy(spec, DRAINING, options)


def _describe_scaling(spec: Json) -> tuple[str, str]:
    replicas = replicas_of(scaled_back(spec))
    what = f"a rebalance has scaled the service up temporarily; it has {replicas_of(spec)} replicas, and should have {replicas}"
    return what, _undo_remedy(spec, SCALED, ["--replicas", str(replicas)])


def _undo_remedy(spec: Json, label: str, options: t.Sequence[str]) -> str:
    return "If that run was interrupted, run: " + say.command(
        t"docker service update {say.words([*options, '--label-rm', label, spec['Name']])}"
    )


def _unstarted(spec: Json) -> tuple[str, str]:
    what = "replay has created the service, and has not started it"
    only = say.text(t"service/{spec['Name']}")
    replay = say.playbook("replay", {"swarm_archive": "ARCHIVE", "replay_only": only, "replay_start": "true"})
    return what, say.text(t"Once its data is in place, run: {replay}")


#: For each label but that of holds, what is wrong with a service that has it, and the remedy.
_ADVICE: dict[str, t.Callable[[Json], tuple[str, str]]] = {
    PARKED: _parked,
    PLACING: _describe_placement,
    RESTORING: _describe_restore,
    DRAINING: _describe_drain,
    SCALED: _describe_scaling,
    UNSTARTED: _unstarted,
    RETURNING: _describe_return,
}
