# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever happens between two steps of an operation: no quorum is lost by it, and it comes to its end when all hosts are up."""

from __future__ import annotations

import os
import random
import tempfile
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from itertools import product
from pathlib import Path

import pytest
import simulated_site
from cases import CASES, KEY, RED, Case, all_up, renumber_managers, replay_with_data, restore_with_data
from interpreter import Killed, Run
from simulated_swarm import NEW

EXAMPLES = int(os.environ.get("QUORATE_EXAMPLES", "15"))
THOROUGH = pytest.mark.thorough
#: What happens to a host between two steps. "killed" happens to the run.
TROUBLES = ("killed", "dies", "cut off", "is back")
#: Runs after which an operation has to be done, when all hosts are up.
RUNS = 3
#: Make a manager the only one of its swarm.
FORCING = ("swarm_recover", "swarm_restore")
OPERATIONS = [
    *("backup", "bootstrap", "drain_managers", "maintain", "rebalance", "rejoin_manager", "remove_node"),
    *("renew_trust", "rotate_unlock_key", "unlock", "bring_nodes_back", "move_manager", "recover_quorum", "restore"),
    *("bring_back", "repair", "replay", "backup_data", "restore_data"),
]


class Site(simulated_site.Site):
    """A world without ansible-core."""

    def add_recovery_point(self, options: Mapping[str, object]) -> None:
        assert not Run(self.world, "backup_data", dict(options)).failures


@dataclass(frozen=True)
class Trouble:
    """What happens before a step, by its number."""

    step: int
    kind: str
    host: int


class Watch:
    """Makes trouble at the steps of a run, and looks at each of them."""

    def __init__(self, site: Site, troubles: list[Trouble]) -> None:
        self.world = site.world
        self.troubles = troubles
        self.steps = 0
        self.had_quorum: list[str] = []
        self.up: Counter[str] = Counter()

    def __call__(self, host: str, module: str) -> None:
        """Called before a step with its module, and after it without."""
        quorate = [cluster for cluster in self.world.swarms if self.world.has_quorum(cluster)]
        if not module:
            lost = set(self.had_quorum) - set(quorate)
            assert not lost, f"a step on {host} has cost {lost} the quorum"
            stopped = {cluster: self.up[cluster] - self.running()[cluster] for cluster in quorate}
            assert max(stopped.values(), default=0) <= 1, f"more than one manager was stopped at once: {stopped}"
            return
        self.steps += 1
        for trouble in self.troubles:
            # What forces a new cluster asks the others itself, directly before.
            if trouble.step == self.steps and not (module in FORCING and trouble.kind == "is back"):
                self.happens(trouble)
        self.had_quorum = [cluster for cluster in self.world.swarms if self.world.has_quorum(cluster)]
        self.up = self.running()
        if module in FORCING:
            cluster = self.world.hosts[host]["cluster"]
            others = (
                {self.world.host_of(node) for node, is_up in self.world.members(cluster).items() if is_up}
                if cluster
                else set()
            )
            assert len(others - {host}) == 0 or cluster in self.had_quorum, f"{others} may lead {cluster} beside {host}"

    def running(self) -> Counter[str]:
        """How many managers of each swarm run."""
        hosts = self.world.hosts.items()
        return Counter(facts["cluster"] for name, facts in hosts if facts["cluster"] and facts["engine"])

    def happens(self, trouble: Trouble) -> None:
        if trouble.kind == "killed":
            raise Killed
        name = list(self.world.hosts)[trouble.host % len(self.world.hosts)]
        if trouble.kind == "dies":
            self.world.stop(name)
            self.world.hosts[name]["unreachable"] = "it is off"
        if trouble.kind == "cut off":
            self.world.hosts[name]["unreachable"] = "the cable is cut"
        if trouble.kind == "is back":
            self.world.hosts[name]["unreachable"] = ""
            self.world.start(name)


def play(site: Site, operation: str, options: dict[str, object], watch: Callable[[str, str], None]) -> Run | None:
    """Run an operation. Returns: what it has said, None when it was cut."""
    try:
        run = Run(site.world, operation, options, on_step=watch)
    except Killed:
        return None
    return run if run.left else None


def remedy_is_safe(how: str, site: Site, troubles: list[Trouble]) -> int:
    site.world.add_swarm(RED, ["m1", "m2", "m3", "m4", "m5"], ["w1", "w2"])
    for name in ("m2", "m4"):
        site.world.stop(name)
    options: dict[str, object] = {"health_remedy": how, "health_confirmed": True}
    watch = Watch(site, troubles)
    play(site, "health", options, watch)
    play(site, "health", options, Watch(site, []))
    assert troubles or all(site.world.members(RED).values())
    return watch.steps


def many_survivors(site: Site) -> Case:
    """Autolocked, with two of five managers left."""
    site.world.add_swarm(RED, ["m1", "m2", "m3", "m4", "m5"], ["w1"], key=KEY)
    for name in ("m3", "m4", "m5"):
        site.world.lose(name)
    return Case(lambda: all_up(site, 5, 6), {"recover_quorum_confirmed": True, "swarm_unlock_keys": [KEY]})


def moved(site: Site) -> bool:
    """Whether all managers are up at their new addresses, and no old one is left."""
    addresses = [entry["address"] for entry in site.world.swarms[RED]["nodes"].values() if entry["member"]]
    is_lent = any(host["lent"] for host in site.world.hosts.values())
    return all_up(site, 3, 4) and not is_lent and all(address.startswith("10.0.1.") for address in addresses)


def new_addresses(site: Site) -> Case:
    """All managers have other addresses than those that they know."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    renumber_managers(site)
    return Case(lambda: moved(site), {"move_manager_confirmed": True})


def new_site(site: Site) -> Case:
    """All managers are lost, and there are hosts with other addresses."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1"])
    options = {"restore_host": "m2", "swarm_archive": str(site.add_archive("m2")), "restore_confirmed": True}
    for name in ("m1", "m2", "m3"):
        site.world.lose(name)
    renumber_managers(site)
    lost = [f"10.0.0.{number}" for number in (11, 12, 13)]
    return Case(lambda: moved(site), {**options, "restore_move_address": True, "restore_lost_managers": lost})


def only_manager(site: Site) -> Case:
    """The only manager has another address, and its workers keep their node IDs."""
    site.world.add_swarm(RED, ["m1"], ["w1", "w2"])
    site.world.hosts["m1"]["address"] = "10.0.1.11"
    nodes = list(site.world.swarms[RED]["nodes"])
    return Case(
        lambda: all_up(site, 1, 3) and list(site.world.swarms[RED]["nodes"]) == nodes,
        {"move_manager_confirmed": True},
    )


def many_workers(site: Site) -> Case:
    """All engines are upgraded, and half of the workers at once."""
    site.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1", "w2", "w3", "w4"])
    options = {"maintain_engine_version": "newest", "maintain_workers_at_a_time": "50%", "maintain_confirmed": True}
    return Case(
        lambda: all_up(site, 3, 7) and {host["version"] for host in site.world.hosts.values()} == {NEW}, options
    )


def managers_come_back(operation: str, begin: Callable[[Site], Case], site: Site, troubles: list[Trouble]) -> int:
    case = begin(site)
    watch = Watch(site, troubles)
    play(site, operation, case.options, watch)
    for name, host in site.world.hosts.items():
        host["unreachable"] = ""
        site.world.start(name)
    for dummy in range(RUNS):
        last = play(site, operation, case.options, Watch(site, []))
    assert last and not last.failures, last and last.failures
    assert case.done()
    return watch.steps


def operation_completes(operation: str, site: Site, troubles: list[Trouble]) -> int:
    case = CASES[operation](site)
    rotates = operation in ("renew_trust", "rotate_unlock_key")
    if rotates:  # the escrow has the key to begin with
        assert play(site, "rotate_unlock_key", {**case.options, "rotate_unlock_key_policy": "never"}, Watch(site, []))
    watch = Watch(site, troubles)
    play(site, operation, case.options, watch)
    for name, host in site.world.hosts.items():
        host["unreachable"] = ""
        if rotates:
            site.world.stop(name)
        site.world.start(name)
    if rotates:  # whatever has happened, the escrow opens all managers after a power cut
        assert play(site, "unlock", case.options, Watch(site, []))
        assert not [name for name, host in site.world.hosts.items() if host["locked"]]
    for dummy in range(RUNS):
        last = play(site, operation, case.options, Watch(site, []))
        if last and not last.failures:
            break
    assert last and not last.failures, last and last.failures
    assert case.done()
    return watch.steps


#: Each runs an operation with these troubles, checks that reruns finish it, and returns the steps of the first run.
TRIALS: dict[str, Callable[[Site, list[Trouble]], int]] = {
    **{operation: partial(operation_completes, operation) for operation in OPERATIONS},
    **{f"health-{how}": partial(remedy_is_safe, how) for how in ("restart", "replace")},
    **{
        f"{operation}-{begin.__name__}": partial(managers_come_back, operation, begin)
        for operation, begin in (
            ("maintain", many_workers),
            ("recover_quorum", many_survivors),
            ("move_manager", new_addresses),
            ("move_manager", only_manager),
            ("restore", new_site),
            ("restore", restore_with_data),
            ("replay", replay_with_data),
        )
    },
}


def attempt(trial: str, *troubles: Trouble) -> tuple[int, int]:
    """Run a trial in a new world, and return its numbers of steps and of hosts."""
    with tempfile.TemporaryDirectory() as folder:
        site = Site(Path(folder), None)  # type: ignore[arg-type]
        try:
            return TRIALS[trial](site, list(troubles)), len(site.world.hosts)
        except AssertionError as failure:
            raise AssertionError(f"{trial} with {troubles}: {failure}") from failure


@pytest.mark.slow
@pytest.mark.parametrize("trial", TRIALS)
def test_a_trouble_at_every_fourth_step_is_survived(trial: str) -> None:
    """The kinds and the hosts take turns. The next test has all steps."""
    steps, dummy = attempt(trial)
    assert steps
    for step in range(steps, 0, -4):
        attempt(trial, Trouble(step, TROUBLES[step % 3], host=step // 3))


@THOROUGH
@pytest.mark.parametrize("trial", TRIALS)
def test_every_trouble_on_every_host_at_each_step_is_survived(trial: str) -> None:
    steps, hosts = attempt(trial)
    for step in range(1, steps + 1):
        attempt(trial, Trouble(step, "killed", 0))
        for kind, host in product(TROUBLES[1:], range(hosts)):
            attempt(trial, Trouble(step, kind, host))


@THOROUGH
@pytest.mark.parametrize("trial", TRIALS)
def test_several_troubles_in_one_run_are_survived(trial: str) -> None:
    steps, hosts = attempt(trial)
    chance = random.Random(trial)
    for dummy in range(EXAMPLES):
        count = chance.randint(2, 3)
        attempt(
            trial,
            *(
                Trouble(chance.randint(1, steps), chance.choice(TROUBLES), chance.randrange(hosts))
                for dummy in range(count)
            ),
        )
