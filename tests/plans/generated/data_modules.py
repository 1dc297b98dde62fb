# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stand-ins for the modules that carry out the plans for data. They do what they are told, or fail as a host would."""

from __future__ import annotations

from simulated.call import Failed
from simulated.restic import Restic
from soak.services import Kind, Mount

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_backup import (
    DataBackupResult,
    StoredData,
    StoredImage,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_move import DataMoveResult, InspectedData
from ansible_collections.quorate.swarm.plugins.module_utils.results.data_restore import (
    DataRestoreResult,
    DataServicesResult,
    RestoredData,
)
from generated.disk import Stored


def _repository(call):
    variables = dict(entry.split("=", 1) for entry in call.options["environment"])
    return Restic({**variables, "RESTIC_PASSWORD": call.options["password"]})


def swarm_data_backup(swarm, call):
    disk, now, result, missing = swarm.disks[call.name], swarm.orchestrator.now, DataBackupResult(), []
    optional = {"method": "live", "data": [path for path in call.options["optional_paths"] if path["source"] in disk]}
    for group in [*call.options["groups"], optional]:
        for data in group["data"]:
            stored = disk.get(data["source"])
            if stored is None:
                missing.append(data["source"])
                continue
            if group is not optional:
                stored.mark(data["lineage"], now if data["chosen"] else 0, data["chosen_for"])
            snapshot = _repository(call).add(call.options["tags"], {})
            swarm.snapshots[snapshot] = stored.content
            copy = (stored.kind, stored.source, group["method"], moment_text(now), snapshot, "data")
            result.stored.append(
                StoredData(*copy, stored.size, stored.size + 4096, "0:0", 0o755, stored.mount.driver_options(), {})
            )
    for image in [*call.options["images"], *(extra["id"] for extra in call.options["extra_images"])]:
        result.images.append(StoredImage(image, _repository(call).add(call.options["tags"], {}), 1000))
    if missing:
        raise Failed(f"Could not back up {', '.join(missing)}: it does not exist.", "copy_failed", **encode(result))
    return encode(result)


def swarm_data_restore(swarm, call):
    disk, now, state, result = (
        swarm.disks[call.name],
        swarm.orchestrator.now,
        call.options["state"],
        DataRestoreResult(),
    )
    for snapshot in call.options["snapshots"] if state in ("downloaded", "moved") else ():
        if state == "downloaded" and snapshot["snapshot"] not in {each["id"] for each in _repository(call).snapshots()}:
            raise Failed("The repository lacks a snapshot.")
        for data in snapshot["data"]:
            source = data["source"]
            result.data.append(RestoredData(data["kind"], source, "replaced" if source in disk else "restored"))
            if state == "moved":
                if users := swarm.users(call.name, source):
                    raise Failed(f"Could not replace {source}: it is in use by {users[0].service.name}.")
                stored = disk.setdefault(source, Stored(source, Mount(Kind.VOLUME, source), now))
                stored.write(swarm.snapshots[snapshot["snapshot"]], now)
                stored.mark(data["lineage"], now, data["chosen_for"])
                swarm.restored[call.name, source] = stored.content
    return encode(result)


def swarm_data_services(swarm, call):
    orchestrator, changed = swarm.orchestrator, []
    for wanted in call.options["services"]:
        service = orchestrator.services[wanted["id"].removeprefix("id-")]
        hosts = [swarm.world.host_of(node_id) for node_id in wanted["nodes"]]
        if call.options["state"] == "started":
            orchestrator.scale_up(service, hosts)
            swarm.stopped.remove(service.name)
            changed.append(service.name)
        elif service.name not in swarm.stopped:
            orchestrator.scale_down(service, hosts)
            swarm.stopped.add(service.name)
            changed.append(service.name)
    orchestrator.pass_time(3)
    return encode(DataServicesResult(bool(changed), changed))


def swarm_data_move(swarm, call):
    """Only the state `inspected`, which the plan needs."""
    disk, inspected = swarm.disks[call.name], []
    for source in (each["source"] for each in call.options["data"]):
        stored = disk.get(source) or Stored(source, Mount(Kind.VOLUME, source), 0)
        inspected.append(
            InspectedData(
                stored.kind,
                source,
                path=stored.path,
                mount="/",
                exists=source in disk,
                has_content=bool(stored.content),
                size=stored.size,
                room=1 << 40,
                options=stored.mount.driver_options(),
                users={task.id: f"id-{task.service.name}" for task in swarm.users(call.name, source)},
            )
        )
    system = {mount.source for each in swarm.services for mount in each.mounts if mount.kind == Kind.SYSTEM}
    lacking = {path: "it does not exist" for path in call.options["required_paths"] if path not in {*disk, *system}}
    return encode(DataMoveResult(changed=False, data=inspected, lacking=lacking))
