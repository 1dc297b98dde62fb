# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns a seed into a history: a swarm, its stacks, and the episodes that happen to it."""

from __future__ import annotations

import random
from dataclasses import dataclass

from soak.episodes import EPISODES
from soak.session import Twist
from soak.stacks import LAYOUTS, Service, stateless

#: Managers and workers.
_SIZES = ((1, 0), (1, 1), (1, 1), (1, 1), (1, 2), (3, 0), (3, 1), (3, 1))
_ENGINES = ("20.10", "20.10", "26.1", "26.1", "26.1+containerd", "28.5", "28.5+containerd")
_LENGTH = 4


@dataclass(frozen=True)
class History:
    seed: int
    managers: int
    workers: int
    autolock: bool
    engine: str
    services: tuple[Service, ...]
    episodes: tuple[tuple[str, Twist], ...]

    def __str__(self) -> str:
        stacks = dict.fromkeys(service.stack for service in self.services if service.mounts)
        swarm = f"{self.managers}+{self.workers} hosts, engine {self.engine}{', autolock' if self.autolock else ''}"
        episodes = ", ".join(f"{name}{twist}" for name, twist in self.episodes)
        return f"seed {self.seed}: {swarm}; {', '.join(stacks)}; {episodes}"


def generate(seed: int) -> History:
    """The seed's remainders choose one episode and one layout, so that consecutive seeds cover all of them."""
    rng = random.Random(seed)
    focus = list(EPISODES)[seed % len(EPISODES)]
    managers, workers = rng.choice([size for size in _SIZES if EPISODES[focus].fits(*size)])
    hosts = [f"m{number + 1}" for number in range(managers)] + [f"w{number + 1}" for number in range(workers)]
    layouts = dict.fromkeys([list(LAYOUTS)[seed % len(LAYOUTS)], *rng.sample(list(LAYOUTS), 2)])
    layouts[rng.choice(("unpinned", "slots", "pinned"))] = None
    engines = [engine for engine in _ENGINES if engine != "20.10" or "subpath" not in layouts]
    services = stateless(is_published=rng.random() < 0.5)
    for layout in layouts:
        services += LAYOUTS[layout](rng, hosts)
    names = [focus]
    while len(names) < _LENGTH:
        others = [name for name, each in EPISODES.items() if each.fits(managers, workers) and name not in names]
        names += rng.choices(others, [EPISODES[name].weight for name in others])
    rng.shuffle(names)
    names.sort(key=lambda name: EPISODES[name].position)
    episodes = tuple((name, _twist(rng, EPISODES[name].disturbances)) for name in names)
    return History(seed, managers, workers, rng.random() < 0.5, rng.choice(engines), tuple(services), episodes)


def _twist(rng: random.Random, disturbances: tuple[str, ...]) -> Twist:
    is_disturbed = disturbances and rng.random() < len(disturbances) / (len(disturbances) + 1.5)
    return Twist(
        rehearsal=rng.choice(("", "", "check", "unconfirmed")),
        disturbance=rng.choice(disturbances) if is_disturbed else "",
        step=rng.choice((1, 1, 2, 2, 3, 4)),
    )
