# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For each playbook of the collection one case: a world that needs it, the options, and how the world is when it is done.

The function of a case has the name of the playbook. It prepares the world, and returns what to give the playbook. The
tests of test_playbooks.py do each of them in many ways.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from simulated.facts import new_key
from simulated_site import Site
from simulated_swarm import FIRST_ROOT_CA, NEW

from ansible_collections.quorate.swarm.plugins.module_utils.workloads.node_rules import IN_MAINTENANCE

RED, BLUE = "red".ljust(25, "0"), "blue".ljust(25, "0")
KEY = new_key("red")
DATA = {"m1": {"queue-1": "first queue"}, "w1": {"db": "orders", "queue-2": "second queue"}}
#: Commands in labels. Jinja would fail on the first, and compute the second.
DUMP, RESTORE = "dump --format '{{.Name}}'", "load --format '{{ 6 * 7 }}'"
#: What an operator does to each host: its engine is down for a moment.
PATCH = """
- name: Patch the host
  ansible.builtin.file:
    path: /var/patched
    state: directory
- name: Restart its engine
  quorate.swarm.swarm_engine:
    state: restarted
"""


@dataclass(frozen=True)
class Case:
    """What an operator gives a playbook, what is true when its work is done, and whether each run does it anew."""

    done: Callable[[], object]
    options: dict[str, Any] = field(default_factory=dict)
    repeats: bool = False


def two_swarms(site: Site, *, key: str = "") -> None:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=key)
    site.world.add_swarm(BLUE, ["b1"])


def renumber_managers(site: Site) -> None:
    for number, name in enumerate(("m1", "m2", "m3"), 11):
        site.world.hosts[name]["address"] = f"10.0.1.{number}"


def archives(site: Site, name: str) -> list[str]:
    return [file.name for file in site.world.root(name).glob("var/backups/quorate-swarm/*")]


def members(site: Site, cluster: str = RED) -> dict[str, bool]:
    """The hosts in the quorum, and whether each is up."""
    nodes = site.world.swarms[cluster]["nodes"]
    return {nodes[node]["host"]: is_up for node, is_up in site.world.members(cluster).items()}


def all_up(site: Site, managers: int, nodes: int) -> bool:
    """Whether the red swarm has so many managers and nodes, and all are up."""
    entries = site.world.swarms[RED]["nodes"]
    return [len(members(site)), len(entries)] == [managers, nodes] and all(map(site.world.is_up, entries))


def out_of_service(site: Site) -> list[str]:
    """The hosts that are drained, or bear the note that they are in maintenance."""
    return [
        entry["host"]
        for swarm in site.world.swarms.values()
        for entry in swarm["nodes"].values()
        if entry["availability"] == "drain" or IN_MAINTENANCE in entry["labels"]
    ]


def backup(site: Site) -> Case:
    two_swarms(site)
    options = {"backup_allow_control_plane_outage": True}
    return Case(lambda: archives(site, "m2") and archives(site, "b1"), options, repeats=True)


def swarm_with_data(site: Site) -> dict[str, Any]:
    """A swarm whose hosts have DATA. Returns the variables of the site."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    for name, volumes in DATA.items():
        site.world.hosts[name]["data"] = dict(volumes)
    m1, w1 = (site.world.hosts[name]["node"] for name in ("m1", "w1"))
    selected = {"quorate.swarm.backup": "true"}
    dumped = {"quorate.swarm.backup.dump": DUMP, "quorate.swarm.backup.restore": RESTORE}
    site.world.swarms[RED]["applications"] = {
        "db": {"source": "db", "labels": selected | dumped, "slots": [w1]},
        "queue": {"source": "queue-{{.Task.Slot}}", "labels": selected, "slots": [m1, w1]},
    }
    place = f"local:{site.controller}/repository"
    # The password looks like an unlock key, so that Site.play() finds it in the output.
    return {"swarm_data_repository": {"repository": place, "password": new_key("data"), "initialize": True}}


def data_of(site: Site) -> dict[str, dict[str, str]]:
    return {name: host["data"] for name, host in site.world.hosts.items() if "data" in host}


def snapshots(site: Site, part: str) -> list[dict[str, Any]]:
    """Those in C(points), without the records of stores, or with C(volumes) those in all stores."""
    found = (json.loads(file.read_text()) for file in site.controller.glob(f"repository/{part}*/*.json"))
    return [snapshot for snapshot in found if "quorate-swarm-stores-1" not in snapshot["tags"]]


def point_files(controller: Path, repository: str = "repository") -> list[Path]:
    """The snapshots of the recovery points."""
    return [
        file
        for file in controller.glob(f"{repository}/points/*.json")
        if "quorate-swarm-point" in json.loads(file.read_text())["tags"]
    ]


def backup_data(site: Site) -> Case:
    def done() -> bool:
        stored = {each["id"]: each["files"].get("content") for each in snapshots(site, "volumes")}
        complete = (each for each in snapshots(site, "points") if "complete" in each["tags"])
        manifests = [json.loads(each["files"]["manifest.json"]) for each in complete]
        contents = [sorted(stored[copy["snapshot"]] for copy in each["copies"]) for each in manifests]
        return bool(contents) and all(each == ["first queue", "orders", "second queue"] for each in contents)

    return Case(done, swarm_with_data(site), repeats=True)


def restore_data(site: Site) -> Case:
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    site.world.hosts["m1"]["data"]["queue-1"] = "spoilt"
    site.world.hosts["w1"]["data"]["db"] = "more orders"

    def done() -> bool:
        swarm = site.world.swarms[RED]
        data = swarm.get("data_at_start", {})
        return (
            data == data_of(site)
            and (data["m1"]["queue-1"], data["m1"]["queue-1.before-restore"]) == ("first queue", "spoilt")
            and (data["w1"]["queue-2"], data["w1"]["db"]) == ("second queue", "more orders")
            and "quorate.swarm.restoring" not in swarm["applications"]["queue"]
        )

    return Case(done, {**options, "restore_data": "service/queue", "restore_data_confirmed": True}, repeats=True)


def move_data(site: Site) -> Case:
    swarm_with_data(site)

    def done() -> bool:
        swarm, data = site.world.swarms[RED], data_of(site)
        return (
            data.get("m2", {}).get("db", "").rstrip("+") == data["w1"].get("db.before-move") == DATA["w1"]["db"]
            and "db" not in data["w1"]
            and swarm["applications"]["db"]["slots"] == [site.world.hosts["m2"]["node"]]
            and not swarm["labels"]
        )

    return Case(done, {"move_data": "service/db", "move_data_target": "m2", "move_data_confirmed": True})


def restore_files(site: Site) -> Case:
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    site.world.hosts["w1"]["data"]["queue-2"] = "newer"

    def done() -> bool:
        restored = {file.read_text() for file in site.world.root("w1").glob("srv/out/queue-2.restored-*/content")}
        return restored == {"second queue"} and data_of(site)["w1"]["queue-2"] == "newer"

    return Case(
        done, {**options, "restore_files_source": "queue-2", "restore_files_directory": "/srv/out"}, repeats=True
    )


def list_backups(site: Site) -> Case:
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    site.add_archive("m2")
    swarm = f"(The swarm|Swarm {RED})"  # verbose output has the ID
    expected = [f"{swarm} has 1 recovery point", f"{swarm} has 1 archive", "volume queue-2 of w1"]
    return Case(lambda: all(re.search(each, (site.world.folder / "output").read_text()) for each in expected), options)


def remove_points(site: Site) -> Case:
    """No host answers."""
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    (tag,) = {tag for each in snapshots(site, "volumes") for tag in each["tags"] if tag.startswith("point=")}
    for host in site.world.hosts.values():
        host["unreachable"] = "it is off"
    return Case(
        lambda: not [each for part in ("points", "volumes") for each in snapshots(site, part) if tag in each["tags"]],
        {**options, "remove_points_ids": tag.removeprefix("point="), "remove_points_confirmed": True},
    )


def restore_with_data(site: Site) -> Case:
    """All hosts are lost."""
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    for name in site.world.hosts:
        site.world.lose(name)
    return Case(
        lambda: all_up(site, 3, 4) and site.world.swarms[RED].get("data_at_start") == DATA == data_of(site),
        {**options, "swarm_recovery_point": "latest", "restore_confirmed": True},
    )


def replay_with_data(site: Site) -> Case:
    """All hosts are lost, and others with their names are a new swarm."""
    options = swarm_with_data(site)
    site.add_recovery_point(options)
    site.world.hosts, site.world.swarms = {}, {}
    site.world.add_swarm(BLUE, ["m1", "m2", "m3"], ["w1"])
    return Case(
        lambda: site.world.swarms[BLUE].get("data_at_start") == DATA == data_of(site),
        {**options, "swarm_recovery_point": "latest", "replay_start": True, "replay_confirmed": True},
    )


def bootstrap(site: Site) -> Case:
    for name in ("m1", "m2", "m3"):
        site.world.add_host(name)
    site.world.add_host("w1", group="swarm_workers")

    def done() -> bool:
        roles = [site.world.role(name) for name, host in site.world.hosts.items() if host["cluster"]]
        return roles == ["manager"] * 3 + ["worker"] and len(site.world.swarms) == 1

    return Case(done)


def bring_back(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    archive = site.add_archive("m2")
    options = {"bring_back": ["secret/password"], "bring_back_confirmed": True, "swarm_archive": str(archive)}
    return Case(lambda: site.world.swarms[RED].get("brought_back") == ["secret/password"], options)


def replay(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    archive = site.add_archive("m2")
    options = {"swarm_archive": str(archive), "replay_confirmed": True}
    return Case(lambda: site.world.swarms[RED].get("brought_back") == ["secret/password", "service/web"], options)


def bring_nodes_back(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.hosts["w1"]["strayed"] = True
    site.world.swarms[RED]["nodes"][site.world.hosts["m3"]["node"]]["member"] = False
    site.world.lose("m3")
    return Case(lambda: all_up(site, 3, 4), {"bring_nodes_back_host": "m1"})


def copy_archive(site: Site) -> Case:
    two_swarms(site)
    site.add_archive("m2")
    copies = [str(site.controller / "copies"), {"host": "b1", "directory": "/var/copies"}]
    return Case(
        lambda: list(site.controller.glob("copies/swarm_*")) and list(site.world.root("b1").glob("var/copies/swarm_*")),
        {"copy_archive_host": "m2", "swarm_copies": copies},
    )


def drain_managers(site: Site) -> Case:
    two_swarms(site)
    nodes = site.world.swarms[RED]["nodes"]
    return Case(
        lambda: (
            [entry["availability"] for entry in site.world.swarms[RED]["nodes"].values()] == ["drain"] * 3 + ["active"]
        ),
        {"drain_managers_nodes": [node for node, entry in nodes.items() if entry["member"]]},
    )


def health(site: Site) -> Case:
    two_swarms(site)
    options = {"swarm_metrics_directory": str(site.controller), "health_fault_tolerance": 0}
    return Case(lambda: list(site.controller.glob("*.prom")), options, repeats=True)


def history(site: Site) -> Case:
    two_swarms(site)
    written = site.controller / "history.jsonl"

    def done() -> bool:
        return [json.loads(line)["name"] for line in written.read_text().splitlines()] == ["password"] * 2

    return Case(done, {"history_file": str(written)})


def maintain(site: Site) -> Case:
    two_swarms(site)
    tasks = site.controller / "patch.yml"
    tasks.write_text(PATCH)

    def done() -> bool:
        patched = [(site.world.root(name) / "var/patched").exists() for name in site.world.hosts]
        upgraded = [host["version"] == NEW for host in site.world.hosts.values()]
        return all(patched + upgraded) and all_up(site, 3, 4) and not out_of_service(site)

    options = {"maintain_tasks": str(tasks), "maintain_engine_version": "newest"}
    return Case(done, {**options, "maintain_allow_outage": True, "maintain_confirmed": True})


def move_manager(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    site.world.swarms[RED]["nodes"][site.world.hosts["m3"]["node"]]["address"] = "10.0.0.99"
    return Case(
        lambda: all_up(site, 3, 3) and not site.world.hosts["m3"]["lent"],
        {"move_manager_hosts": ["m3"], "move_manager_confirmed": True},
    )


def prepare(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2"], ["w1"])
    expected = {"m1": ["restic", "zstd"], "m2": ["restic", "zstd"], "w1": ["zstd"]}
    return Case(
        lambda: {name: host.get("programs") for name, host in site.world.hosts.items()} == expected,
        {"prepare_programs": "zstd", "swarm_copies": [{"repository": "/srv/restic", "password_file": "/etc/restic"}]},
    )


def rebalance(site: Site) -> Case:
    two_swarms(site)
    swarms = site.world.swarms
    return Case(
        lambda: all(site.world.swarms[name].get("even") == site.world.swarms[name]["services"] for name in swarms),
        {"rebalance_services": "*"},
    )


def recover_quorum(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    for name in ("m2", "m3"):
        site.world.lose(name)
    return Case(lambda: all_up(site, 3, 4), {"recover_quorum_confirmed": True})


def rejoin_manager(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.hosts["m3"]["engine"] = False
    return Case(lambda: all_up(site, 3, 4), {"rejoin_manager_host": "m3", "rejoin_manager_confirmed": True})


def remove_node(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1", "w2"])
    return Case(
        lambda: all_up(site, 3, 4) and not site.world.hosts["w2"]["cluster"],
        {"remove_node_node": "w2", "remove_node_confirmed": True},
    )


def renew_trust(site: Site) -> Case:
    two_swarms(site, key=KEY)
    options = {"renew_trust_confirmed": True, "backup_allow_control_plane_outage": True}
    return Case(
        lambda: (
            site.world.swarms[RED]["key"] != KEY
            and FIRST_ROOT_CA not in [swarm["root_ca"] for swarm in site.world.swarms.values()]
            and archives(site, "m2")
            and archives(site, "b1")
        ),
        {**options, "swarm_escrow_file": str(site.controller / "escrow.yml")},
    )


def repair(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"], key=KEY)
    for name, kind in (("m1", "raft_log"), ("m2", "snapshot"), ("m3", "certificate"), ("w1", "certificate")):
        site.world.hosts[name].update(damage=[kind], engine=False)
    return Case(lambda: all_up(site, 3, 4), {"repair_confirmed": True, "swarm_unlock_keys": [KEY]})


def report(site: Site) -> Case:
    two_swarms(site)
    page = site.controller / "quorate-swarm.html"
    return Case(page.exists, {"report_directory": str(site.controller)}, repeats=True)


def restore(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    archive = site.add_archive("m2")
    for name in ("m1", "m2", "m3"):
        site.world.lose(name)
    site.world.hosts["w1"]["strayed"] = True
    options = {"restore_host": "m2", "swarm_archive": str(archive), "restore_confirmed": True}
    return Case(lambda: all_up(site, 3, 4), options)


def rotate_unlock_key(site: Site) -> Case:
    two_swarms(site, key=KEY)
    escrow = site.controller / "escrow.yml"
    return Case(
        lambda: site.world.swarms[RED]["key"] != KEY and escrow.read_text().startswith("$ANSIBLE_VAULT"),
        {"swarm_escrow_file": str(escrow)},
        repeats=True,
    )


def schedule(site: Site) -> Case:
    two_swarms(site)
    inventory = str(site.world.folder / "inventory.json")
    (site.world.root("m1") / "run/systemd/system").mkdir(parents=True)
    (site.world.root("m1") / "etc/systemd/system").mkdir(parents=True)
    return Case(
        lambda: site.world.hosts["m1"].get("units") == {"quorate-swarm-backup.timer": "started"},
        {"schedule_host": "m1", "schedule_inventory": inventory},
    )


def unlock(site: Site) -> Case:
    two_swarms(site, key=KEY)
    for name in ("m1", "m2", "m3"):
        site.world.hosts[name]["locked"] = True
    return Case(lambda: all_up(site, 3, 4), {"swarm_unlock_keys": [KEY]})


def verify_backup(site: Site) -> Case:
    two_swarms(site)
    site.add_archive("m2")
    return Case(lambda: True, {"verify_backup_host": "m2"})


CASES: dict[str, Callable[[Site], Case]] = {
    case.__name__: case
    for case in (
        *(
            backup,
            bootstrap,
            bring_back,
            bring_nodes_back,
            copy_archive,
            drain_managers,
            health,
            history,
            maintain,
            move_manager,
            prepare,
        ),
        *(
            rebalance,
            recover_quorum,
            rejoin_manager,
            remove_node,
            renew_trust,
            repair,
            replay,
            report,
            restore,
            rotate_unlock_key,
            schedule,
            unlock,
        ),
        *(backup_data, list_backups, move_data, remove_points, restore_data, restore_files, verify_backup),
    )
}
