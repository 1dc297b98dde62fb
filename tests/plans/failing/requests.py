# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""For each playbook that changes something, the requests whose calls fail in turn."""

from __future__ import annotations

from collections.abc import Callable

import cases
from cases import CASES, DATA, KEY, RED, Case, all_up, archives, data_of, members
from test_cancel_restore import CANCEL, RESTORING, kill, queue_of
from test_plans import Site, many_survivors, new_addresses, new_site, only_manager
from test_unconfirmed import health_with_remedy

#: These only report. So does health, unless it has a remedy.
REPORTING = ("health", "history", "list_backups", "report", "verify_backup")


def is_backed_up(site: Site) -> bool:
    """Whether each swarm has an archive, on any of its hosts."""
    return {host["cluster"] for name, host in site.world.hosts.items() if archives(site, name)} == set(
        site.world.swarms
    )


def is_key_escrowed(site: Site) -> bool:
    escrow = site.controller / "escrow.yml"
    return escrow.exists() and all(swarm["key"] in escrow.read_text() for swarm in site.world.swarms.values())


def backup(site: Site) -> Case:
    copies = site.controller / "copies"
    options = {**cases.backup(site).options, "swarm_copies": [str(copies)]}
    return Case(lambda: is_backed_up(site) and len(list(copies.glob("swarm_*"))) == 2, options)


def maintain(site: Site) -> Case:
    case = cases.maintain(site)
    return Case(lambda: case.done() and is_backed_up(site), case.options)


def outdated_engines(site: Site) -> Case:
    """A newer engine is installed everywhere, and waits for a restart."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"])
    for host in site.world.hosts.values():
        host["installed"] = cases.NEW
    tasks = site.controller / "patch.yml"
    tasks.write_text(cases.PATCH)

    def done() -> bool:
        versions = {host["version"] for host in site.world.hosts.values()}
        return versions == {cases.NEW} and is_backed_up(site) and not cases.out_of_service(site)

    return Case(done, {"maintain_tasks": str(tasks), "maintain_confirmed": True})


def rotate_unlock_key(site: Site) -> Case:
    case = cases.rotate_unlock_key(site)
    return Case(lambda: case.done() and is_key_escrowed(site), case.options)


def renew_trust(site: Site) -> Case:
    def done() -> bool:
        swarms = site.world.swarms.values()
        is_renewed = all(swarm["key"] != KEY and swarm["root_ca"] != cases.FIRST_ROOT_CA for swarm in swarms)
        return is_renewed and is_key_escrowed(site) and is_backed_up(site)

    return Case(done, cases.renew_trust(site).options)


def autolocked(site: Site) -> Case:
    case = cases.bootstrap(site)
    options = {"bootstrap_autolock": True, "swarm_escrow_file": str(site.controller / "escrow.yml")}
    return Case(lambda: case.done() and site.world.key("m1") and is_key_escrowed(site), options)


def schedule(site: Site) -> Case:
    (site.world.folder / "inventory.json").touch()
    case = cases.schedule(site)
    site.world.hosts = {"m1": site.world.hosts["m1"]}  # the playbook runs only there
    return Case(
        lambda: case.done() and len(list(site.world.root("m1").glob("etc/systemd/system/*"))) == 2, case.options
    )


def copy_archive(site: Site) -> Case:
    case = cases.copy_archive(site)
    site.world.hosts = {"m2": site.world.hosts["m2"]}  # likewise
    copies = [site.controller / "first", site.controller / "second"]
    options = {**case.options, "swarm_copies": list(map(str, copies))}
    return Case(lambda: all(list(directory.glob("swarm_*")) for directory in copies), options)


def replaced_manager(site: Site) -> Case:
    options = {**health_with_remedy(site).options, "health_remedy": "replace"}
    return Case(lambda: members(site) == {"m1": True, "m2": True, "w1": True}, options)


def running_manager(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3", "m4"])
    options = {"remove_node_node": "m4", "remove_node_confirmed": True}
    return Case(lambda: all_up(site, 3, 3) and not site.world.hosts["m4"]["cluster"], options)


def node_with_data(site: Site) -> Case:
    cases.swarm_with_data(site)

    def done() -> bool:
        elsewhere = [volumes for name, volumes in data_of(site).items() if name != "w1"]
        contents = {content.rstrip("+") for volumes in elsewhere for content in volumes.values()}
        return all_up(site, 3, 3) and contents >= set(DATA["w1"].values())

    return Case(done, {"remove_node_node": "w1", "remove_node_move_data": True, "remove_node_confirmed": True})


def every_swarm(site: Site) -> Case:
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    site.world.add_swarm(cases.BLUE, ["b1"], ["b2"])
    return Case(lambda: cases.out_of_service(site) == ["m1", "m2", "m3", "b1"])


def cancelled(site: Site) -> Case:
    kill(site, cases.restore_data(site).options, moved=1)
    return Case(lambda: data_of(site)["m1"]["queue-1"] == "spoilt" and RESTORING not in queue_of(site), CANCEL)


#: By the name of the playbook, which a variant follows after a hyphen.
REQUESTS: dict[str, Callable[[Site], Case]] = {
    **{playbook: case for playbook, case in CASES.items() if playbook not in REPORTING},
    **{case.__name__: case for case in (backup, copy_archive, maintain, renew_trust, rotate_unlock_key, schedule)},
    "bootstrap-autolocked": autolocked,
    "drain_managers-every_swarm": every_swarm,
    "health-restart": health_with_remedy,
    "health-replace": replaced_manager,
    "maintain-outdated_engines": outdated_engines,
    "move_manager-new_addresses": new_addresses,
    "move_manager-only_manager": only_manager,
    "recover_quorum-many_survivors": many_survivors,
    "remove_node-running_manager": running_manager,
    "remove_node-with_data": node_with_data,
    "replay-with_data": cases.replay_with_data,
    "restore-new_site": new_site,
    "restore-with_data": cases.restore_with_data,
    "restore_data-cancelled": cancelled,
}
