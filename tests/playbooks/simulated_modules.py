# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What each module answers, and does to the simulated world. MODULES has them by name, PROGRAMS the commands of a host.

A module gets the options as the real one has them after its own argument specification was applied. Its answer has the
form of RETURN in the documentation of the real one; test_simulation.py holds every answer of every test against that.
"""

from __future__ import annotations

import base64
import dataclasses
import hashlib
import json
import os
import shutil
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from simulated_swarm import FIRST_ROOT_CA, NEW, OLD, Json, World

from ansible_collections.quorate.swarm.plugins.module_utils.archive import manifest as manifest_module
from ansible_collections.quorate.swarm.plugins.module_utils.engine import model, quorum
from ansible_collections.quorate.swarm.plugins.module_utils.moment import moment_text
from ansible_collections.quorate.swarm.plugins.module_utils.operations.membership import (
    IN_MAINTENANCE,
    MAINTAINED,
    Absence,
    Visit,
)
from ansible_collections.quorate.swarm.plugins.module_utils.state import node_keys

KINDS = ("services", "networks", "secrets", "configs")
FAR = "2036-01-01T00:00:00Z"
STEPS: list[Json] = [{"step": "all", "seconds": 0.1}]


class Failed(Exception):
    """A module fails, with a message and the kind of the error."""

    def __init__(self, message: str, kind: str = "refused", **facts: Any) -> None:
        super().__init__(message)
        self.answer = {"msg": message, "error": kind, "error_details": {}, **facts}


@dataclasses.dataclass
class Call:
    """One call of a module: the world, the host that it is sent to, and its options."""

    world: World
    name: str
    options: Json
    check: bool

    @property
    def host(self) -> Json:
        return self.world.hosts[self.name]

    def path(self, path: str) -> Path:
        """Where a path of the host really is."""
        return path_on(self.world, self.name, path)

    def require_manager(self) -> None:
        state = self.world.state(self.name)
        if state != "manager":
            raise Failed(f"Could not ask the swarm: the state of this host is {state}.", state)

    def node(self, wanted: str) -> tuple[str, Json | None]:
        """The entry that an ID or a host name means."""
        nodes = self.world.swarm(self.name)["nodes"]
        found = [node for node, entry in nodes.items() if wanted in (node, entry["hostname"])]
        return (found[0], nodes[found[0]]) if found else (wanted, None)


def path_on(world: World, name: str, path: str) -> Path:
    """Where a path of a host really is. The folder of the test and that of Ansible are the same for all."""
    shared = (world.folder.parent, os.environ.get("ANSIBLE_HOME", world.folder))
    is_shared = any(Path(path).is_relative_to(folder) for folder in shared)
    return Path(path) if is_shared else world.root(name) / path.lstrip("/")


# What is said of a swarm


def nodes_of(world: World, cluster: str) -> list[Json]:
    """The node list."""
    leader = world.leader(cluster)
    return [
        {
            "id": node,
            "hostname": entry["hostname"],
            "role": entry["role"],
            "availability": entry["availability"],
            "state": "ready" if world.is_up(node) else "down",
            "address": entry["address"],
            "labels": entry["labels"],
            "engine_version": world.hosts.get(entry["host"], {"version": OLD})["version"],
            "manager": {
                "address": f"{entry['address']}:2377",
                "reachability": "reachable" if world.is_up(node) else "unreachable",
                "leader": node == leader,
            }
            if entry["member"]
            else None,
            "version": 1,
        }
        for node, entry in world.swarms[cluster]["nodes"].items()
    ]


def quorum_of(world: World, cluster: str) -> quorum.QuorumHealth:
    return quorum.quorum_health([model.Node.from_facts(node) for node in nodes_of(world, cluster)])


def inventory_of(world: World, cluster: str) -> Json:
    """What a swarm consists of, as a manifest has it."""
    nodes = [{name: node[name] for name in ("id", "hostname", "role", "address")} for node in nodes_of(world, cluster)]
    return {"nodes": nodes, **{kind: items_of(world, cluster, kind) for kind in KINDS}}


def items_of(world: World, cluster: str, kind: str) -> list[Json]:
    names = world.swarms[cluster]["services"] if kind == "services" else [f"{kind}-of-web"]
    return [{"id": f"id-{kind}-{number}", "name": name, "version": 1} for number, name in enumerate(names)]


def root_ca_of(world: World, cluster: str) -> str:
    """The digest of the root CA of a swarm."""
    return hashlib.sha256(f"{cluster} {world.swarms[cluster]['root_ca']}".encode()).hexdigest()


def fingerprint(key: str) -> str | None:
    return node_keys.fingerprint(node_keys.parse_unlock_key(key)) if key else None


def new_key(*words: object) -> str:
    """An unlock key that is always the same for the same words."""
    digest = hashlib.sha256(repr(words).encode()).digest()
    return "SWMKEY-1-" + base64.b64encode(digest).decode().rstrip("=")


# The modules of the collection


def swarm_info(call: Call) -> Json:
    world, host, gather = call.world, call.host, call.options["gather"]
    state, cluster, runs = world.state(call.name), host["cluster"], host["engine"]
    led = state == "manager"
    nodes = nodes_of(world, cluster) if led else []
    leader = world.leader(cluster) if led else ""
    known = nodes_of(world, cluster) if cluster and world.role(call.name) == "manager" else []
    gone = "rpc error: The swarm does not have a leader."
    return {
        "state": state,
        "node": {
            "id": host["node"] if state != "locked" else "",
            "address": host["address"] if cluster else "",
            "hostname": host["hostname"],
            "is_leader": leader == host["node"] if led else None,
            "error": gone if state == "quorum_lost" else "",
            "remote_managers": [
                {"id": node["id"], "address": node["manager"]["address"]} for node in known if node["manager"]
            ],
        }
        if runs
        else dict.fromkeys("id address hostname is_leader error remote_managers".split()),
        "engine": {"version": host["version"] if runs else None},
        "cluster": {
            "id": cluster,
            "autolock": bool(world.key(call.name)),
            "root_ca_sha256": root_ca_of(world, cluster),
            "root_ca_issued": world.swarms[cluster]["root_ca"],
            "join_tokens_name_root_ca": True,
            "root_ca_expires": FAR,
            "root_rotation_in_progress": False,
            "node_certificate_expiry": 90 * 86400 * 10**9,
        }
        if led
        else None,
        "nodes": nodes if led and "nodes" in gather else None,
        "managers": [
            {
                name: {**node, **node["manager"]}[name]
                for name in ("id", "hostname", "address", "reachability", "leader")
            }
            | {"state": node["state"]}
            for node in nodes
            if node["manager"]
        ]
        if led
        else None,
        "quorum": quorum_of(world, cluster).as_dict() if led else None,
        "services": [
            {
                **{name: item[name] for name in ("id", "name")},
                **{"mode": "replicated", "desired": 1, "running": 1, "start_first": False},
            }
            for item in items_of(world, cluster, "services")
        ]
        if led and "services" in gather
        else None,
        **{kind: items_of(world, cluster, kind) if led and kind in gather else None for kind in KINDS[2:]},
        "networks": [
            {"id": item["id"], "name": item["name"], "encrypted": False}
            for item in items_of(world, cluster, "networks")
        ]
        if led and "networks" in gather
        else None,
        "containers": [] if runs and "containers" in gather else None,
        "state_directory": state_directory(call) if {"disk", "identity"}.intersection(gather) else None,
        "addresses": [
            {"address": address, "prefix": 24, "interface": "eth0", "kind": kind}
            for address, kind in ((host["address"], "permanent"), (host["lent"], "temporary"))
            if address
        ]
        if "addresses" in gather
        else None,
        "packages": {
            "manager": "apt",
            "names": ["docker-ce"],
            "installed": release(host["installed"]),
            "available": [release(NEW), release(OLD)],
            "held": [],
            "upgrades": ["docker-ce"] if host["installed"] == OLD else [],
        }
        if "packages" in gather
        else None,
        "reboot_required": False if "reboot" in gather else None,
    }


def release(version: str) -> Json:
    return {"version": version, "packages": [f"docker-ce=5:{version}-1~debian.12~bookworm"]}


def package(call: Call) -> Json:
    """Upgrade the engine, or all packages. As with those of Debian, the old one runs on."""
    names = call.options["name"] or call.options["package"]
    before, call.host["installed"] = call.host["installed"], NEW if names == ["*"] or NEW in names[0] else OLD
    return {"changed": call.host["installed"] != before}


def state_directory(call: Call) -> Json:
    world, host, there = call.world, call.host, bool(call.host["cluster"])
    index = world.swarm(call.name)["index"] if there else 0
    key = world.key(call.name) if there else ""
    return {
        "path": "/var/lib/docker/swarm",
        "exists": there,
        "size": 1000,
        "free": 1 << 40,
        "snapshot_size": 0,
        "certificate_expires": FAR if there else None,
        "root_ca_sha256": root_ca_of(world, host["cluster"]) if there else None,
        "key": "absent" if not there else "sealed" if key else "open",
        "raft": {"term": 1, "commit_index": index, "last_index": index, "snapshot_index": 0} | {"node_id": host["node"]}
        if there and world.role(call.name) == "manager"
        else None,
        "node_id": host["node"] or None,
        "cluster_id": host["cluster"] or None,
        "role": world.role(call.name) if there else None,
        "address": f"{(world.entry(call.name) or host)['address']}:2377" if there else None,
        "problems": [],
    }


def swarm_quorum(call: Call) -> Json:
    state = call.world.state(call.name)
    health = quorum_of(call.world, call.host["cluster"]).as_dict() if state == "manager" else None
    reasons = list(health["reasons"]) if health else [{"code": state, "message": f"is {state}", "remedy": "Repair it"}]
    answer: Json = {"verdict": {"ok": not reasons, "reasons": reasons}, "state": state, "quorum": health}
    if reasons and not call.options["report_only"]:
        raise Failed("The quorum does not pass.", **answer)
    return {"changed": False, **answer}


def swarm_node(call: Call) -> Json:
    call.require_manager()
    world, options = call.world, call.options
    cluster = call.host["cluster"]
    swarm = world.swarms[cluster]
    node, entry = call.node(options["node"])
    if entry is None:
        if options["state"] == "absent":
            return {"changed": False, "node": None, "drained": None}
        raise Failed(f"Could not change {node}: there is no such node.")
    before = json.dumps([swarm, entry])
    if options["replaces"] is not None:
        for former, old in list(swarm["nodes"].items()):
            is_namesake = old["hostname"] == entry["hostname"] and not world.is_up(former)
            if former != node and (former in options["replaces"] or is_namesake):
                if old["member"]:
                    raise Failed(f"Could not replace {former}: it is a member of the quorum.")
                if not entry["labels"]:
                    entry.update(labels=old["labels"], availability=old["availability"])
                del swarm["nodes"][former]
    if options["role"] == "manager" and entry["role"] == "worker" and not world.is_up(node):
        raise Failed(f"Could not promote {node}: it is down, not ready.")
    leaves = options["role"] == "worker" or options["state"] == "absent"
    if leaves and entry["member"]:
        left = {other: is_up for other, is_up in world.members(cluster).items() if other != node}
        if sum(left.values()) <= len(left) // 2:
            raise Failed(f"Could not demote {node}: the quorum would be lost.")
    if options["state"] == "absent":
        if world.is_up(node) and not options["force"]:
            raise Failed(f"Could not remove {node}: it is not down.")
        del swarm["nodes"][node]
    if options["step_down"]:
        swarm["leader"] = next((other for other, up in world.members(cluster).items() if up and other != node), node)
    entry.update({name: options[name] for name in ("role", "availability") if options[name]})
    entry["member"] = entry["role"] == "manager" and (entry["member"] or options["role"] == "manager")
    entry["labels"] = {
        name: value for name, value in {**entry["labels"], **(options["labels"] or {})}.items() if value is not None
    }
    drained = {"services": swarm["services"], "moved_first": [], "stranded": [], "interrupted": [], "containers": []}
    return {
        "changed": json.dumps([swarm, entry]) != before,
        "node": None
        if options["state"] == "absent"
        else {name: entry[name] for name in ("hostname", "role", "availability", "labels")}
        | {"id": node, "state": "ready" if world.is_up(node) else "down"},
        "drained": drained if options["availability"] == "drain" else None,
    }


def swarm_maintenance(call: Call) -> Json:
    call.require_manager()
    options = call.options
    node, entry = call.node(options["node"])
    if entry is None:
        raise Failed(f"Could not maintain {node}: there is no such node.")
    nodes = call.world.swarm(call.name)["nodes"]
    absence = Absence.of(entry["labels"])
    answer = {
        "drained": None,
        "since": absence and absence.since,
        "engine_version": call.world.hosts[entry["host"]]["version"],
    }
    if options["state"] == "ended":
        if absence is None:
            return {"changed": False, **answer}
        if absence.run != options["run"] or not call.world.is_up(node):
            raise Failed(f"Could not put {node} back into service: another run has it, or it is down.")
        if not model.is_version(answer["engine_version"], options["engine_version"]):
            raise Failed(f"Could not put {node} back into service: its engine is {answer['engine_version']}.")
        entry["availability"] = absence.availability
        del entry["labels"][IN_MAINTENANCE]
        if options["work"]:
            entry["labels"][MAINTAINED] = str(Visit(moment_text(), 1, options["work"]))
        return {"changed": True, **answer}
    others = [other for other in nodes if other != node and IN_MAINTENANCE in nodes[other]["labels"]]
    if set(others) - set(options["together"]):
        raise Failed(f"Could not take {node} out of service: {others} are in maintenance.")
    left = [is_up for other, is_up in call.world.members(call.host["cluster"]).items() if other != node]
    if entry["member"] and sum(left) <= (len(left) + 1) // 2 and not options["allow_outage"]:
        raise Failed(f"Could not take {node} out of service: the quorum would be lost. Set allow_outage.")
    absence = absence or Absence(entry["role"], entry["availability"], moment_text(), "")
    entry["labels"][IN_MAINTENANCE] = str(dataclasses.replace(absence, run=options["run"]))
    entry["availability"] = "drain"
    swarm = call.world.swarm(call.name)
    if call.world.leader(call.host["cluster"]) == node:
        members = call.world.members(call.host["cluster"])
        swarm["leader"] = next((other for other, is_up in members.items() if is_up and other != node), node)
    return {
        "changed": True,
        **answer,
        "drained": {"services": swarm["services"], "moved_first": [], "stranded": [], "interrupted": []},
    }


def swarm_engine(call: Call) -> Json:
    call.host["starts_by_itself"] = call.options["state"] == "stopped" and bool(call.options["dead_man_timeout"])
    return {"changed": run_engine(call, call.options["state"])}


def run_engine(call: Call, wanted: str) -> bool:
    """Start, stop or restart the engine of a host, and return whether that changed anything."""
    was = call.host["engine"]
    if wanted == "current" and was and call.host["version"] != call.host["installed"]:
        wanted = "restarted"
    if wanted in ("stopped", "restarted"):
        call.world.stop(call.name)
    if wanted != "stopped":
        call.world.start(call.name)
    return wanted == "restarted" or call.host["engine"] != was


def swarm_member(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    wanted, state = options["state"], world.state(call.name)
    previous, changed, quarantine = host["node"], False, None
    if options["rejoin"] and host["cluster"] in ("", options["cluster_id"]):
        if not world.has_quorum(options["cluster_id"]):
            raise Failed("Could not rejoin: this host reaches no manager.")
        quarantine = None if host["engine"] else "/var/lib/docker/swarm.replaced"
        world.leave(call.name)
        host["engine"], state = True, "inactive"
    if wanted == "absent" and host["cluster"] and options["cluster_id"] in (None, host["cluster"]):
        if state != "worker" and not options["force"]:
            raise Failed(f"Could not leave: this host is {state}. Set force.")
        quarantine = None if host["engine"] else "/var/lib/docker/swarm.replaced"
        world.leave(call.name)
        host["engine"] = True
        changed = True
    elif wanted != "absent" and state == "inactive":
        cluster = f"{call.name}0000000000000000000000000"[:25] if options["init"] else ""
        if options["init"]:
            key = new_key(call.name) if options["autolock"] else ""
            world.swarms[cluster] = {
                "key": key,
                "former_key": "",
                "index": 1,
                "leader": "",
                "nodes": {},
                "services": [],
                "root_ca": FIRST_ROOT_CA,
            }
        elif options["join_token"]:
            role, cluster = options["join_token"].split("-")[2:]
            if role != wanted or not world.has_quorum(cluster):
                raise Failed(f"Could not join as {wanted}: no manager of {cluster} takes this token.")
        else:
            raise Failed("Could not join: there is no token.")
        world.enter(call.name, cluster, wanted, address=options["advertise_address"].partition(":")[0])
        changed = True
    elif wanted not in ("absent", state):
        raise Failed(f"Could not make this host a {wanted}: it is {state}.")
    if call.check and changed:  # nobody can tell yet what it would get
        told = {"state": wanted, "node_id": None, "cluster_id": None, "address": None}
        return {"changed": True, **told, "previous_node_id": previous or None, "quarantine": None}
    return {
        "changed": changed,
        "state": world.role(call.name) if host["cluster"] else "absent",
        "node_id": None if changed and call.check else host["node"] or None,
        "cluster_id": host["cluster"] or None,
        "address": host["address"] if host["cluster"] else None,
        "previous_node_id": previous or None,
        "quarantine": quarantine,
    }


def swarm_backup(call: Call) -> Json:
    call.require_manager()
    world, host, options = call.world, call.host, call.options
    cluster, swarm = host["cluster"], world.swarm(call.name)
    stops, others = options["method"] == "cold", len(world.members(cluster)) - 1
    if stops and world.leader(cluster) == host["node"] and others and options["leader"] == "refuse":
        raise Failed("Could not back up: this host is the leader.")
    if stops and not others and not options["allow_control_plane_outage"]:
        raise Failed("Could not back up: it is the only manager. Set allow_control_plane_outage to accept that.")
    created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    name = manifest_module.archive_name(cluster=cluster, node=host["node"], created=created)
    archive = f"{options['directory']}/{name}"
    if call.check:
        return {"changed": True, "archive": archive}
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
    return {
        "changed": True,
        "archive": archive,
        "checksum": hashlib.sha256(file.read_bytes()).hexdigest(),
        "size": file.stat().st_size,
        "manifest": manifest,
        "downtime": 0.5 if options["method"] == "cold" else 0.0,
        "removed": [],
        "steps": STEPS,
    }


def read_archive(call: Call, archive: str) -> Json:
    try:
        content: Json = json.loads(call.path(archive).read_text())
        return content
    except (OSError, ValueError):
        raise Failed(f"Could not read the archive {archive}: it is damaged or not there.", "bad_archive") from None


def swarm_backup_info(call: Call) -> Json:
    options, directory = call.options, call.options["directory"]
    found = [options["archive"]] if options["archive"] else []
    if not found:
        found = sorted((f"{directory}/{file.name}" for file in call.path(directory).glob("swarm_*")), reverse=True)
        found = found[: options["newest"]]
    archives: list[Json] = []
    for path in found:
        answer: Json = {"path": path, "size": 0, "good": True, "problem": None, "error": None, "manifest": None}
        try:
            content = read_archive(call, path)
            deep, by_hand = options["level"] in ("raft", "boot"), "made_by_hand" in content
            answer.update(size=call.path(path).stat().st_size, manifest=None if by_hand else content["manifest"])
            if deep and content["swarm"]["key"] not in ("", *(options["unlock_keys"] or ())):
                raise Failed(
                    "Could not open it: none of the keys does. Give the right one in unlock_keys.", "wrong_key"
                )
            if by_hand and not deep:
                raise Failed("Could not read the archive: it has no manifest.", "bad_archive")
            answer["manifest"] = content["manifest"]
        except Failed as error:
            answer.update(good=False, problem=str(error), error=error.answer["error"])
        archives.append(answer)
    return {"changed": False, "archives": archives}


def swarm_history(call: Call) -> Json:
    """Somebody has removed a secret."""
    if call.options["archive"]:
        read_archive(call, call.options["archive"])
    event = {"index": 7, "time": FAR, "until": "", "action": "remove", "kind": "secrets", "id": "x", "name": "password"}
    events = [{**event, "stack": None, "changes": {}}]
    return {"changed": False, "events": events, "older": 0, "read_since": FAR, "read_until": FAR, "sealed": 0}


def swarm_bring_back(call: Call) -> Json:
    """All that is asked for was removed once."""
    call.require_manager()
    if call.options["archive"]:
        read_archive(call, call.options["archive"])
    there = call.world.swarm(call.name).setdefault("brought_back", [])
    wanted = ["secret/password", "service/web"] if call.options["everything"] else call.options["objects"]
    missing = [word for word in wanted if word not in there]
    facts = {"time": FAR, "was_removed": True, "asked_for": True, "exists": False, "released": False, "differences": []}
    facts["created"] = not call.check
    if not call.check:
        there += missing
    split = [word.split("/") for word in missing]
    objects = [{"kind": f"{kind}s", "name": name, **facts} for kind, name in split]
    return {"changed": bool(missing), "objects": objects, "nodes": [], "settings": []}


def swarm_restore(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    archive = read_archive(call, options["archive"])
    manifest, swarm = archive["manifest"], archive["swarm"]
    cluster, node = manifest["cluster"]["id"], manifest["node"]["id"]
    if "made_by_hand" in archive and not options["allow_missing_manifest"]:
        raise Failed(
            "Could not restore: the archive has no manifest. If it was made by hand, set allow_missing_manifest."
        )
    if host["cluster"] and not options["replace_state"]:
        state = {"state": world.state(call.name)}
        raise Failed("Could not restore: this host is in a swarm. Set replace_state.", error_details=state)
    if swarm["key"] not in ("", *options["unlock_keys"]):
        raise Failed("Could not restore: the unlock key does not fit.", "wrong_key")
    lent = manifest["node"]["address"] != host["address"]
    if lent and not options["lend_address"]:
        raise Failed(f"Could not restore: this host does not have the address {manifest['node']['address']}.")
    members = {member: entry for member, entry in swarm["nodes"].items() if entry["member"]}
    answer = {
        "changed": True,
        "cluster_id": cluster,
        "node_id": node,
        "address": manifest["node"]["address"],
        "lent": lent,
        "autolock": bool(swarm["key"]),
        "certificate_reissued": None,
        "peers": [
            {"address": f"{entry['address']}:2377", "state": "closed", "detail": "refused"}
            for member, entry in members.items()
            if member != node
        ],
        "managers": [
            {"id": member, "hostname": entry["hostname"], "address": entry["address"]}
            for member, entry in members.items()
        ],
        "manifest": manifest,
        "steps": STEPS,
    }
    if call.check:
        return answer
    quarantine = "/var/lib/docker/swarm.replaced" if host["cluster"] else None
    world.swarms[cluster] = swarm
    for member, entry in swarm["nodes"].items():
        entry["member"] = member == node
    swarm["nodes"][node]["host"] = call.name
    host.update(engine=True, cluster=cluster, node=node, locked=False, lent=manifest["node"]["address"] if lent else "")
    return answer | {"inventory": inventory_of(world, cluster), "difference": {}, "quarantine": quarantine}


def swarm_recover(call: Call) -> Json:
    world, host, options = call.world, call.host, call.options
    if not host["cluster"]:
        raise Failed("Could not recover: there is no state of a swarm.")
    cluster, swarm, state = host["cluster"], world.swarm(call.name), world.state(call.name)
    members = {node: swarm["nodes"][node]["address"] for node in world.members(cluster)}
    answer = {
        "changed": state != "manager",
        "outcome": "has_quorum" if state == "manager" else "recovered",
        "cluster_id": cluster,
        "steps": STEPS,
    }
    if state == "manager":
        return answer
    if swarm["key"] not in ("", *options["unlock_keys"]):
        raise Failed("Could not recover: none of the unlock keys fits.", "wrong_key")
    if not set(members) - {host["node"]} <= set(options["down_managers"]):
        raise Failed("Could not recover: another manager may be alive.")
    host.update(engine=True, locked=False)
    for node, entry in swarm["nodes"].items():
        entry["member"] = node == host["node"]
    answer |= {"inventory": inventory_of(world, cluster), "difference": {}, "dropped": []}
    return answer if call.check else answer | {"quarantine": "/var/lib/docker/swarm.before"}


def swarm_unlock(call: Call) -> Json:
    world, host = call.world, call.host
    locked, cluster = host["locked"], host["cluster"]
    if not cluster or world.role(call.name) == "worker" or not host["engine"]:
        state = world.state(call.name)
        raise Failed(f"Could not unlock: this host is {state}.", "not_a_manager", **unlock_facts(call, None))
    key, keys = world.seal(call.name), call.options["unlock_keys"]
    recovered = key not in keys and host.get("copy") in keys
    if locked and key not in keys and not recovered:
        raise Failed("Could not unlock: none of these keys fits.", "wrong_key", **unlock_facts(call, None))
    if locked and not call.check:
        host["locked"] = False
        world.return_to_quorum(call.name)
        host.pop("seal", None)
    return {
        "changed": locked,
        "outcome": "already_unlocked" if not locked else "unlocked",
        "stuck": False,
        **unlock_facts(call, key if locked else None),
        "recovered": locked and recovered,
    }


def unlock_facts(call: Call, key: str | None) -> Json:
    world, cluster = call.world, call.host["cluster"]
    members = world.members(cluster) if cluster else {}
    led = world.state(call.name) == "manager"
    return {
        "state": world.state(call.name),
        "quorum": {
            "managers": len(members) or None,
            "majority": len(members) // 2 + 1 if members else None,
            "reachable": sum(members.values()) if led else None,
        },
        "unlock_key_fingerprint": fingerprint(key or ""),
        "recovered": False,
        "cluster_id": cluster or None,
        "steps": STEPS,
    }


def swarm_unlock_key(call: Call) -> Json:
    call.require_manager()
    world, options, swarm = call.world, call.options, call.world.swarm(call.name)
    before, wanted = swarm["key"], options["autolock"]
    change = "none"
    if wanted is not None and wanted != bool(before):
        change = "enable" if wanted else "disable"
    elif before and options["rotate"]:
        change = "rotate"
    after = {"none": before, "disable": ""}.get(change, new_key(before, swarm["index"]))
    if options["keep_key_file"] and before:
        call.host["copy"] = before
    if change != "none" and not call.check:
        for node, is_up in world.members(call.host["cluster"]).items():
            if not is_up and world.host_of(node):
                world.hosts[world.host_of(node)].setdefault("seal", before)
        swarm.update(key=after, former_key=before, index=swarm["index"] + 1)
    key = swarm["key"]
    if options["keep_key_file"] is False and (not key or key in options["unlock_keys"]):
        call.host.pop("copy", None)
    return {
        "changed": change != "none",
        "change": change,
        "autolock": bool(key),
        "unlock_key_fingerprint": fingerprint(key),
        "previous_fingerprint": fingerprint(before),
        **({"unlock_key": key or swarm["former_key"]} if options["return_key"] else {}),
        "key_file": {
            "sealed": bool(key),
            "opened_by": [fingerprint(key)] if key else [],
            "proven": True,
        },
        "cluster_id": call.host["cluster"],
        "steps": STEPS,
    }


def swarm_ca(call: Call) -> Json:
    call.require_manager()
    world, cluster, swarm = call.world, call.host["cluster"], call.world.swarm(call.name)
    away = [node for node in swarm["nodes"] if not world.is_up(node)]
    if away:
        raise Failed(f"Could not rotate the root CA: {away} are down.")
    swarm["root_ca"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    answer = {"cluster_id": cluster, "root_ca_sha256": root_ca_of(world, cluster), "root_ca_issued": swarm["root_ca"]}
    return {"changed": True, **answer}


def swarm_rebalance(call: Call) -> Json:
    call.require_manager()
    swarm = call.world.swarm(call.name)
    chosen = [name for name in swarm["services"] if {"*", name}.intersection(call.options["services"])]
    moved = [name for name in chosen if name not in swarm.setdefault("even", [])]
    if not call.check:
        swarm["even"] += moved
    return {
        "changed": bool(moved),
        "services": [
            {
                "id": f"id-{name}",
                "name": name,
                "outcome": "rebalanced" if name in moved else "even",
                "reason": "",
                "moves": int(name in moved),
                "before": {call.name: 2 if name in moved else 1},
                "after": {call.name: 1},
            }
            for name in chosen
        ],
    }


def swarm_address(call: Call) -> Json:
    host, options = call.host, call.options
    address = options["address"] or (call.world.entry(call.name) or host)["address"]
    before = host["lent"]
    if options["state"] == "absent":
        host["lent"] = "" if address == before else before
    elif address != host["address"]:
        host["lent"] = address
    has = address in (host["address"], host["lent"])
    return {
        "changed": host["lent"] != before,
        "address": address,
        "kind": "none" if not has else "permanent" if address == host["address"] else "temporary",
        "interface": "eth0" if has else None,
        "prefix": 24 if has else None,
    }


# Modules of Ansible that look at, or change, more than files


def setup(call: Call) -> Json:
    facts: Json = {
        "service_mgr": "systemd",
        "pkg_mgr": "apt",
        "hostname": call.host["hostname"],
        "distribution": "Debian",
        "system": "Linux",
    }
    facts |= {"date_time": {"iso8601": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}}
    return {"ansible_facts": {f"ansible_{name}": value for name, value in facts.items()}}


def systemd(call: Call) -> Json:
    name, wanted = call.options["name"] or "", call.options["state"]
    if name.partition(".")[0] == "docker":
        return {"changed": run_engine(call, wanted), "name": name, "status": {}}
    units = call.host.setdefault("units", {})
    was = dict(units)
    if wanted:
        units[name] = "stopped" if wanted == "stopped" else "started"
    return {"changed": units != was, "name": name, "status": {}}


def cron(call: Call) -> Json:
    jobs = call.host.setdefault("jobs", {})
    before = dict(jobs)
    jobs[call.options["name"]] = call.options["job"]
    if call.options["state"] == "absent":
        del jobs[call.options["name"]]
    return {"changed": jobs != before, "jobs": list(jobs)}


def wait_for(call: Call) -> Json:
    address = call.options["host"]
    if call.options["port"] and not any(
        host["engine"] and not host["unreachable"] and address in (host["address"], host["lent"])
        for host in call.world.hosts.values()
    ):
        raise Failed(call.options["msg"] or f"Timeout when waiting for {address}")
    return {"changed": False, "elapsed": 0}


#: Each takes the call and returns what the module returns.
MODULES: dict[str, Callable[[Call], Json]] = {
    function.__name__: function
    for function in (
        *(
            swarm_address,
            swarm_backup,
            swarm_backup_info,
            swarm_bring_back,
            swarm_ca,
            swarm_engine,
            swarm_history,
            swarm_info,
            swarm_maintenance,
            swarm_member,
            swarm_node,
            swarm_quorum,
        ),
        *(swarm_rebalance, swarm_recover, swarm_restore, swarm_unlock),
        *(swarm_unlock_key, setup, systemd, cron, wait_for, package),
    )
}
MODULES["apt"] = package
MODULES["systemd_service"] = MODULES["service"] = systemd


# Commands


def docker(call: Call, words: list[str]) -> tuple[int, str]:
    call.require_manager()
    if words[:2] == ["swarm", "join-token"]:
        token = f"SWMTKN-1-{words[-1]}-{call.host['cluster']}"
        if "--quiet" in words:
            return 0, f"{token}\n"
        return 0, f"To add a node, run:\n\n    docker swarm join --token {token} {call.host['address']}:2377\n"
    if words[:2] == ["swarm", "unlock-key"]:
        return 0, call.world.key(call.name) + "\n"
    raise Failed(f"docker {words}: the simulation does not know it")


def systemctl(call: Call, words: list[str]) -> tuple[int, str]:
    if call.host.get("without_systemd"):
        raise Failed("systemctl: command not found")
    if words[0] == "is-active":
        return 3, "inactive\n"
    if words[0] == "stop":
        call.world.stop(call.name)
    return 0, "Thu 2026-12-17 02:00:00 UTC\n" if words[0] == "show" else ""


def age(call: Call, words: list[str]) -> tuple[int, str]:
    output = words[words.index("--output") + 1]
    shutil.copyfile(call.path(words[-1]), call.path(output))
    return 0, ""


#: Each takes the call and the arguments, and returns the exit status and the output.
PROGRAMS: dict[str, Callable[[Call, list[str]], tuple[int, str]]] = {
    "age": age,
    "apt-get": lambda call, words: (0, ""),
    "docker": docker,
    "systemctl": systemctl,
    "systemd-analyze": lambda call, words: (0, ""),
}
