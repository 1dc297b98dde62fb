# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The demonstration: back up an autolocked swarm with a database, lose every host, bring both back.

Real hosts on this machine, real engines, and the two playbooks exactly as an unprivileged operator with sudo on the
nodes runs them. The lab needs root; it leaves nothing, however it ends. Run it as C(make demo).
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
import textwrap
import time
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
sys.path[:0] = [str(Path(__file__).resolve().parents[2] / folder) for folder in ("tests/lab", "tools")]

from demo_swarm import ORDERS, call, fill, sql  # noqa: E402
from environments import QUIET_ANSIBLE  # noqa: E402

from quorate_lab import DEFAULT_ENGINE, Host, Lab  # noqa: E402
from quorate_lab.slots import borrowed_lab  # noqa: E402
from quorate_lab.user import ControllerUser  # noqa: E402

KINDS = ("services", "networks", "secrets", "configs")
ANSIBLE = Path(sys.executable).parent
COLLECTIONS = Path(os.environ["ANSIBLE_COLLECTIONS_PATH"])
CALLBACK = "quorate.swarm.summary"
BEGAN = time.monotonic()


def say(text: str) -> None:
    print(f"\n[{time.monotonic() - BEGAN:5.0f} s] {text}", flush=True)


def show(text: str) -> None:
    print(textwrap.indent(text.rstrip(), "    "), flush=True)


def inventory_of(manager: Host) -> dict[str, dict[str, str]]:
    """What the swarm consists of: for each kind, names by ID."""
    result = {}
    for kind in KINDS:
        entries = call(manager, "GET", f"/{kind}")
        result[kind] = {
            entry.get("ID") or entry["Id"]: entry.get("Name") or entry["Spec"]["Name"]
            for entry in entries
            if entry.get("Scope", "swarm") == "swarm"
        }
    return result


def orders(host: Host) -> str:
    """Print and return the rows of the database."""
    rows = sql(host, "SELECT * FROM orders;")
    show(f"{host.name}: sqlite> SELECT * FROM orders;\n{rows}")
    return rows


def side_by_side(before: dict[str, dict[str, str]], after: dict[str, dict[str, str]]) -> bool:
    """Print two inventories side by side, and return whether all IDs are equal."""
    equal = True
    show(f"{'kind':<10}{'name':<14}{'ID before':<28}{'ID after':<28}")
    for kind in KINDS:
        for key in sorted(before[kind].keys() | after[kind].keys()):
            name = before[kind].get(key) or after[kind][key]
            then, now = (key if key in side[kind] else "-" for side in (before, after))
            equal = equal and then == now
            show(f"{kind:<10}{name:<14}{then:<28}{now:<28}{'equal' if then == now else 'DIFFERENT'}")
    return equal


def playbook(user: ControllerUser, name: str, variables: dict[str, Any]) -> None:
    """Run one of our playbooks with its variables in a private file, as secrets demand."""
    user.write_inventory({})
    user.write("variables.json", json.dumps(variables))
    shown = {key: "…" if key == "swarm_unlock_keys" else value for key, value in variables.items()}
    show(
        f"$ ANSIBLE_STDOUT_CALLBACK={CALLBACK} ansible-playbook -i inventory {name}\n"
        + "\n".join(f"    -e {k}={json.dumps(v, ensure_ascii=False)}" for k, v in shown.items())
    )
    environment = {
        **user.environment,
        "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS),
        "ANSIBLE_STDOUT_CALLBACK": CALLBACK,
        "PYTHONWARNINGS": QUIET_ANSIBLE,
    }
    argv = user.command("ansible-playbook", "-i", "inventory", name, "-e", "@variables.json")
    ended = subprocess.run(argv, env=environment, check=False)
    if ended.returncode:
        raise SystemExit(f"{name} failed with {ended.returncode}")


def demonstrate(lab: Lab) -> None:
    say(f"Boot three managers and a worker (engine {lab.engine}, lab {lab.prefix}), form an autolocked swarm")
    lab.up(managers=3, workers=1, autolock=True)
    user = ControllerUser(lab, ANSIBLE, [COLLECTIONS])
    m1, w1 = lab.host("m1"), lab.host("w1")
    key = lab.unlock_key
    site = {"swarm_data_repository": "~/swarm-data", "swarm_unlock_keys": [key]}
    fill(m1, w1)
    if m1.run("test -e /proc/net/ip_vs", check=False).returncode:
        show("This machine's kernel has no IPVS, so virtual IPs do not work in the lab. The demo needs none.")
        site["swarm_accepted_findings"] = ["ipvs_missing"]
    before = inventory_of(m1)
    show(m1.docker("node", "ls"))
    show(m1.docker("service", "ls"))

    say("Write to the SQLite database of the service db")
    sql(w1, ORDERS)
    rows = orders(w1)

    say("Back up the swarm, the volume and the image into a directory of this machine")
    playbook(user, "quorate.swarm.backup_data", site)

    say("Lose every host: power cut, disks dropped")
    former = {name: host.address for name, host in lab.hosts.items()}
    for name in former:
        lab.rm(name)

    say("Boot fresh hosts with the same names and new addresses")
    unused = (address for address in lab.network.addresses() if address not in former.values())
    for name, address in former.items():
        host = lab.add(name, address=next(unused))
        show(f"{name}: {address} -> {host.address}, volumes: {host.docker('volume', 'ls', '--quiet') or 'none'}")

    say("Restore everything with one command")
    options = {
        "swarm_recovery_point": "latest",
        "restore_move_address": True,
        "restore_lost_managers": ["m1", "m2", "m3"],
        "restore_rotate_unlock_key": False,
        "restore_confirmed": True,
    }
    playbook(user, "quorate.swarm.restore", {**site, **options})

    say("What came back")
    m1, m2, w1 = lab.host("m1"), lab.host("m2"), lab.host("w1")
    show(m1.docker("node", "ls"))
    if not side_by_side(before, inventory_of(m1)):
        raise SystemExit("the inventories differ")
    nodes = call(m1, "GET", "/nodes")
    reachable = [n for n in nodes if (n.get("ManagerStatus") or {}).get("Reachability") == "reachable"]
    if len(reachable) != 3 or [node["Status"]["State"] for node in nodes] != ["ready"] * 4:
        raise SystemExit(f"{len(reachable)} managers are reachable, of {len(nodes)} nodes that should all be ready")
    show("quorum 3/3")
    if orders(w1) != rows:
        raise SystemExit("the rows differ")
    show("the rows are the same as before")

    say("Restart a manager: the old unlock key opens it")
    m2.run("systemctl stop docker.socket docker.service && systemctl start docker.service")
    show(f"m2 after the restart: {call(m2, 'GET', '/info')['Swarm']['LocalNodeState']}")
    m2.run(["docker", "swarm", "unlock"], input=f"{key}\n")
    show(f"m2 after docker swarm unlock: {call(m2, 'GET', '/info')['Swarm']['LocalNodeState']}")


def main() -> None:
    parser = argparse.ArgumentParser(description="Back up a swarm with a database, lose every host, bring both back.")
    parser.add_argument("--engine", default=DEFAULT_ENGINE, help="see tests/lab/README.md (default: %(default)s)")
    with borrowed_lab(f"{parser.parse_args().engine}+readme") as lab:
        demonstrate(lab)
        say("Take the lab down")
    say("Done: the swarm and its data were backed up, lost and restored. Nothing is left running.")


if __name__ == "__main__":
    main()
