# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulated swarm_backup and swarm_backup_info."""

from __future__ import annotations

import hashlib
import json
import time

from simulated_swarm import Json

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.archive import manifest as manifest_module
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup import BackupResult
from ansible_collections.quorate.swarm.plugins.module_utils.results.backup_info import (
    ArchivedNodeSpec,
    ArchivedSpecs,
    ArchiveInfo,
    BackupInfo,
)
from ansible_collections.quorate.swarm.plugins.module_utils.results.manifest import Manifest
from ansible_collections.quorate.swarm.plugins.module_utils.results.steps import Step
from simulated.call import Call, Failed
from simulated.facts import FAR, fingerprint, inventory_of, root_ca_of


def swarm_backup(call: Call) -> Json:
    call.require_manager()
    world, host, options = call.world, call.host, call.options
    cluster, swarm = host["cluster"], world.swarm(call.name)
    stops, others = options["method"] == "cold", len(world.members(cluster)) - 1
    if stops and world.leader(cluster) == host["node"] and others and options["leader"] == "refuse":
        raise Failed("Could not back up: this host is the leader.")
    if stops and not others and not options["allow_control_plane_outage"]:
        raise Failed(
            say.text(
                "Could not back up: it is the only manager. {} to accept that.",
                say.capitalized(say.switch("allow_control_plane_outage")),
            )
        )
    created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    name = manifest_module.archive_name(cluster=cluster, node=host["node"], created=created)
    archive = f"{options['directory']}/{name}"
    if call.check:
        return encode(BackupResult(archive=archive))
    key = fingerprint(swarm["key"])
    manifest = {
        "schema": 1,
        "created": created,
        "method": options["method"],
        "collection_version": "0.1.0",
        "cluster": {"id": cluster, "root_ca_sha256": root_ca_of(world, cluster), "root_ca_expires": FAR},
        "node": {
            "id": host["node"],
            "hostname": host["hostname"],
            "address": swarm["nodes"][host["node"]]["address"],
            "advertise_address": f"{host['address']}:2377",
            "certificate_expires": FAR,
        },
        "engine": {"version": host["version"]},
        "autolock": bool(key),
        "unlock_key_fingerprint": key,
        "kek_version": 1,
        "raft": {"term": 1, "commit_index": 1, "last_index": 1, "snapshot_index": 0},
        "inventory": inventory_of(world, cluster),
    }
    file = call.path(archive)
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps({"manifest": manifest, "swarm": swarm}))
    world.changes += 1
    result = BackupResult(
        archive=archive,
        checksum=hashlib.sha256(file.read_bytes()).hexdigest(),
        size=file.stat().st_size,
        manifest=Manifest.from_json(manifest),
        downtime=0.5 if options["method"] == "cold" else 0.0,
        interrupted=[],
        removed=[],
        steps=[Step("all", 0.1)],
    )
    return encode(result)


def read_archive(call: Call, archive: str) -> Json:
    try:
        content: Json = json.loads(call.path(archive).read_text())
        return content
    except OSError, ValueError:
        raise Failed(f"Could not read the archive {archive}: it is damaged or not there.", "bad_archive") from None


def swarm_backup_info(call: Call) -> Json:
    options, directory = call.options, call.options["directory"]
    found = [options["archive"]] if options["archive"] else []
    if not found:
        found = sorted((f"{directory}/{file.name}" for file in call.path(directory).glob("swarm_*")), reverse=True)
        found = found[: options["newest"]]
    return encode(BackupInfo(archives=[_inspect(call, path) for path in found], directory=directory))


def _inspect(call: Call, path: str) -> ArchiveInfo:
    size, manifest = 0, None
    try:
        content = read_archive(call, path)
        deep, by_hand = call.options["level"] in ("raft", "boot"), "made_by_hand" in content
        size, manifest = call.path(path).stat().st_size, None if by_hand else Manifest.from_json(content["manifest"])
        if deep and content["swarm"]["key"] not in ("", *(call.options["unlock_keys"] or ())):
            raise Failed(
                say.text(
                    "Could not open it: none of the keys does. Give the right one in {}.", say.option("unlock_keys")
                ),
                "wrong_key",
            )
        if by_hand and not deep:
            raise Failed("Could not read the archive: it has no manifest.", "bad_archive")
    except Failed as error:
        return ArchiveInfo(
            path, size, good=False, problem=error.answer["msg"], error=error.answer["error"], manifest=manifest
        )
    manifest = Manifest.from_json(content["manifest"])
    specs = _specs(content["swarm"]) if deep and call.options["read_specs"] else None
    return ArchiveInfo(path, size, good=True, problem=None, error=None, manifest=manifest, specs=specs)


def _specs(swarm: Json) -> ArchivedSpecs:
    nodes = [
        ArchivedNodeSpec(node, 1, entry["hostname"], "ready", entry["availability"], entry["labels"])
        for node, entry in swarm["nodes"].items()
    ]
    environments = {name: each.get("environment", {}) for name, each in swarm.get("applications", {}).items()}
    return ArchivedSpecs(nodes, environments, swarm.get("servers", []))
