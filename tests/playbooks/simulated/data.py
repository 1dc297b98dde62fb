# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_data_* modules, and what swarm_info gathers for them.

C(data) of a host has the content of each volume, C(lineages) their records, and C(downloaded) what is not in place yet. C(applications) of a swarm has
for each service its volume's C(source), its C(labels), and in C(slots) the node ID of each task. C(remotes) of a host has
its network volumes, whose content is in C(data) of one host only, and C(strangers) the containers that use them and never stop.
"""

from __future__ import annotations

import copy
import time

from simulated_swarm import Json, World

from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lineage import Lineage
from ansible_collections.quorate.swarm.plugins.module_utils.data.volumes.lock import Holder
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.engine.model import Task
from ansible_collections.quorate.swarm.plugins.module_utils.engine.services.host_storage import HostStorage
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.operations.facts.survey import service_data
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_backup import DataBackupResult, StoredData
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_info import DataInfo, VolumeInfo
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import (
    AdoptResult,
    DataRestoreResult,
    DataServicesResult,
    RestoredData,
    StagedData,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_verify import DataVerifyResult, TrialResult
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.placing_label import confined
from ansible_collections.quorate.swarm.plugins.module_utils.workloads.overrides.restoring_label import (
    RESTORING,
    with_restoring,
)
from simulated.call import Call, Failed
from simulated.restic import NodeRestic

CREATED = "2026-01-01T00:00:00Z"


def applications_of(call: Call) -> list[tuple[Json, list[Task]]]:
    """Each application as a service of the API with its tasks. Only a manager knows them."""
    if call.world.state(call.name) != "manager":
        return []
    swarm, found = call.world.swarm(call.name), []
    for name, application in swarm.get("applications", {}).items():
        slots = dict(enumerate(application["slots"], 1))
        mounts = [{"Type": "volume", "Source": application["source"], "Target": "/data"}]
        spec = {
            "Name": name,
            "Labels": application["labels"],
            "Mode": {"Replicated": {"Replicas": len(slots)}},
            "TaskTemplate": {"ContainerSpec": {"Image": f"{name}:1", "Mounts": mounts}},
        }
        if application.get("constraints"):
            spec["TaskTemplate"]["Placement"] = {"Constraints": application["constraints"]}
        if RESTORING in application:
            notes = {"former_nodes": application["former_nodes"]} if "former_nodes" in application else {}
            notes.update({"choice": application["choice"]} if application.get("choice") else {})
            labelled = with_restoring(spec, application[RESTORING], notes=notes)
            spec, slots = confined(labelled, slots, {}, list(swarm["nodes"])), {}
        running = {"ServiceID": f"id-of-{name}", "Status": {"State": "running"}, "DesiredState": "running"}
        tasks = [
            Task.from_api({"ID": f"{name}.{slot}", "Slot": slot, "NodeID": node, **running})
            for slot, node in slots.items()
        ]
        found.append(({"ID": f"id-of-{name}", "Spec": spec}, tasks))
    return found


def data_facts(call: Call) -> DataInfo:
    volumes = [VolumeInfo(name) for name in sorted(call.host.get("data", ()))]
    recorded = call.host.get("lineages", {})
    lineages = [Lineage("volume", each.name, recorded[each.name]) for each in volumes if each.name in recorded]
    services = [service_data(*each) for each in applications_of(call)]
    lock = Holder(**call.host["data_lock"]) if "data_lock" in call.host else None
    storage = HostStorage(call.name, call.host["node"] or "", [each.name for each in volumes])
    return DataInfo(
        volumes,
        [],
        keeps_digests=False,
        remotes=call.host.get("remotes", {}),
        services=services,
        lineages=lineages,
        lock=lock,
        storage=storage,
    )


def note_start(world: World, swarm: Json) -> None:
    """Record in C(data_at_start) of a swarm which data the hosts have when tasks start."""
    data = {name: copy.deepcopy(host["data"]) for name, host in world.hosts.items() if "data" in host}
    if data:
        swarm["data_at_start"] = data


def _repository(call: Call) -> NodeRestic:
    return NodeRestic(call.options)


def swarm_data_backup(call: Call) -> Json:
    """A snapshot of a dump has the command too."""
    result = DataBackupResult()
    for group in () if call.check else call.options["groups"]:
        files = {data["source"]: call.host["data"][data["source"]] for data in group["data"]}
        call.host.setdefault("lineages", {}).update((data["source"], data["lineage"]) for data in group["data"])
        for source, content in files.items():
            snapshot = _repository(call).add(call.options["tags"], {"content": content, "dump": group["dump"]})
            size = len(content)
            result.stored.append(
                StoredData(
                    "volume",
                    source,
                    group["method"],
                    moment_text(time.time()),
                    snapshot[:8],
                    "content",
                    size,
                    size,
                    "0:0",
                    0o755,
                    {},
                    {},
                )
            )
            call.world.changes += 1
    return encode(result)


def swarm_data_restore(call: Call) -> Json:
    """A host with C(download_fails) passes the check, and fails afterwards. C(commands) records the restore commands.

    With C(keep_going), a missing snapshot fails only its own data, and so does a dump on a host with C(command_fails).
    The volumes among its C(survivors) have a proof.
    """
    host, options, result = call.host, call.options, DataRestoreResult()
    if options["state"] == "released":
        return encode(_release(call))
    if options["state"] == "reserved":
        return encode(result)
    if options["state"] in ("listed", "reverted", "discarded"):
        return encode(_cancel(call))
    if options["state"] == "cleaned":
        host.pop("downloads", None)
        return encode(DataRestoreResult(changed=host.pop("downloaded", None) is not None))
    for snapshot in options["snapshots"]:
        for source in (data["source"] for data in snapshot["data"]):
            if problem := _problem(call, snapshot, source):
                result.data.append(RestoredData("volume", source, "failed", problem=problem))
                continue
            action = _restore(call, snapshot, source)
            is_aside = action == "replaced" and options["state"] != "downloaded" and not call.check
            aside = f"{source}.before-restore" if is_aside else ""
            proof = "survived" if action == "kept" and source in host.get("survivors", ()) else ""
            result.data.append(RestoredData("volume", source, action, aside, kept_because=proof))
            result.changed |= action != "kept"
    result.has_work = result.changed
    return encode(result)


def _release(call: Call) -> DataRestoreResult:
    for source in (data["source"] for data in call.options["data"]):
        if call.host.get("strangers"):
            raise Failed(f"Could not replace volume {source}: it is in use by {' '.join(call.host['strangers'])}.")
        if not call.check:
            require_unused(call, source)
    return DataRestoreResult()


def _cancel(call: Call) -> DataRestoreResult:
    host, state = call.host, call.options["state"]
    result, data = DataRestoreResult(), host.get("data", {})
    for source, progress in host.get("downloaded", {}).items():
        aside = max((name for name in data if name.startswith(f"{source}.before-restore")), default="")
        described = ("moved", aside) if progress == "in place" else ("downloaded", "")
        result.staged.append(StagedData("volume", source, f"/volumes/{source}", *described))
    named = [each["source"] for each in call.options["data"]]
    for staged in result.staged if state == "reverted" else ():
        if staged.source in named and staged.progress == "moved":
            require_unused(call, staged.source)
            data[staged.source] = data.pop(staged.set_aside)
            host["downloaded"][staged.source], result.changed = "ready", True
    if state == "discarded":
        host.pop("downloads", None)
        result.changed = host.pop("downloaded", None) is not None
    return result


def _problem(call: Call, snapshot: Json, source: str) -> str:
    if not call.options["keep_going"] or source in call.host.get("data", ()):
        return ""
    if snapshot["restore"] and call.host.get("command_fails") and not call.check:
        return f"Could not run the restore command: {call.host['command_fails']}."
    listed = _repository(call).snapshots()
    return "" if any(each["id"] == snapshot["snapshot"] for each in listed) else "The repository lacks its snapshot."


def _content(call: Call, snapshot: Json, source: str) -> str:
    if call.options["state"] == "moved":
        return call.host["downloads"][source]
    try:
        return _repository(call).read([snapshot["snapshot"], snapshot["entry"]]).decode()
    except SwarmError as error:
        raise Failed(str(error)) from None


def _restore(call: Call, snapshot: Json, source: str) -> str:
    host, options = call.host, call.options
    exists = source in host.get("data", ())
    replaces_survivor = snapshot.get("other_content") == "replace" and source in host.get("survivors", ())
    if exists and options["existing"] == "keep" and not replaces_survivor:
        return "kept"
    content = _content(call, snapshot, source)
    action = "replaced" if exists else "restored"
    if call.check or (options["resume"] and host.get("downloaded", {}).get(source) == "in place"):
        return action
    if host.get("download_fails"):
        raise Failed(f"Could not download volume {source}: {host['download_fails']}.", "copy_failed")
    if options["state"] == "downloaded":
        host.setdefault("downloaded", {})[source] = "ready"
        host.setdefault("downloads", {})[source] = content
        return action
    if replaces_survivor:
        host["survivors"].remove(source)
    elif exists:
        require_unused(call, source)
    if exists:
        aside = f"{source}.before-restore"
        while aside in host["data"]:
            aside += "+"
        host["data"][aside] = host["data"][source]
    host.setdefault("data", {})[source] = content
    host.setdefault("lineages", {}).update((data["source"], data["lineage"]) for data in snapshot["data"])
    if snapshot["restore"]:
        host.setdefault("commands", []).append(snapshot["restore"])
    if options["resume"]:
        host.setdefault("downloaded", {})[source] = "in place"
    return action


def require_unused(call: Call, source: str) -> None:
    for name, application in call.world.swarm(call.name).get("applications", {}).items():
        for slot, node in enumerate(application["slots"], 1):
            is_mounted = application["source"].replace("{{.Task.Slot}}", str(slot)) == source
            if is_mounted and node == call.host["node"] and RESTORING not in application:
                raise Failed(f"Could not restore data on this node: {name}.{slot} still uses the data.")


def swarm_data_services(call: Call) -> Json:
    call.require_manager()
    swarm, changed = call.world.swarm(call.name), []
    for wanted in call.options["services"]:
        name = wanted["id"].removeprefix("id-of-")
        application = swarm["applications"][name]
        before = dict(application)
        if call.options["state"] == "stopped":
            application.update({"slots": wanted["nodes"], RESTORING: call.options["recovery_point"]})
            application.update({"choice": wanted["choice"]} if wanted.get("choice") else {})
            if wanted.get("former_nodes") not in (None, wanted["nodes"]):
                application.setdefault("former_nodes", wanted["former_nodes"])
        elif application.pop(RESTORING, None):
            application.pop("former_nodes", None)
            application.pop("choice", None)
            note_start(call.world, swarm)
        changed += [name] if application != before else []
    return encode(DataServicesResult(bool(changed), changed))


def swarm_data_adopt(call: Call) -> Json:
    data = call.host.get("data", {})
    renamed = {
        name: name.replace(former, call.host["node"])
        for name in data
        for former in call.options["former_nodes"]
        if former in name
    }
    for old, new in renamed.items():
        data[new] = data.pop(old)
    return encode(AdoptResult(bool(renamed), renamed))


def swarm_data_verify(call: Call) -> Json:
    """Every simulated copy is sound."""
    results = [
        "untested" if call.check else "checked" if trial["check"] else "restored" for trial in call.options["trials"]
    ]
    return encode(DataVerifyResult(True, [TrialResult(result) for result in results], []))
