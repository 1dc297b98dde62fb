# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Turns a seed into a history: a swarm, its stacks, and the episodes that happen to it."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import dataclass

from soak.episodes import EPISODES
from soak.episodes.forecast import FORECAST, added_services
from soak.episodes.registry import Episode, is_movable
from soak.generator import Generator
from soak.services import Service
from soak.session import Twist

#: Managers and workers, and how often.
_SIZES = {(1, 0): 5, (1, 1): 10, (1, 2): 1, (3, 0): 1, (3, 1): 0.5}
_ENGINES = ("20.10", "20.10", "26.1", "26.1", "26.1+containerd", "28.5", "28.5+containerd")
_STACKS = 3
#: Consecutive seeds have each of them. The empty one is the lab's plain host.
_PROFILES = ("", "readme", "hardened", "old", "userns")
LENGTH = 2
#: So many consecutive seeds have every frequent episode. Ten would always give it the same profile.
_ROUND = 9


@dataclass(frozen=True)
class History:
    seed: int
    managers: int
    workers: int
    autolock: bool
    engine: str
    keep_last: int
    services: tuple[Service, ...]
    episodes: tuple[tuple[str, Twist], ...]

    def __str__(self) -> str:
        intents = Counter(service.intent for service in self.services)
        services = ", ".join(f"{count} {intent}" for intent, count in intents.items())
        swarm = f"{self.managers}+{self.workers} hosts, engine {self.engine}{', autolock' if self.autolock else ''}"
        episodes = ", ".join(f"{name}{twist}" for name, twist in self.episodes)
        return f"seed {self.seed}: {swarm}; {services}; {episodes}"


def generate(seed: int, length: int = LENGTH) -> History:
    rng = random.Random(seed)
    names = _in_turn(seed)[:length]
    sizes = [size for size in _SIZES if all(EPISODES[name].fits(*size) for name in names)]
    managers, workers = rng.choices(sizes, [_SIZES[size] for size in sizes])[0]
    hosts = [f"m{number + 1}" for number in range(managers)] + [f"w{number + 1}" for number in range(workers)]
    autolock, engine, keep_last = rng.random() < 0.5, rng.choice(_ENGINES), rng.choice((1, 2))
    services: list[Service] = []
    needs = [is_movable, *(EPISODES[name].needs for name in names)]
    while not all(any(map(need, services)) for need in needs):
        services = Generator(rng, hosts, has_subpaths=engine != "20.10").swarm(_STACKS)
    possible = [
        name for name, each in EPISODES.items() if each.fits(managers, workers) and any(map(each.needs, services))
    ]
    while len(names) < length:
        taken = {EPISODES[name].position for name in names} - {0}
        others = [name for name in possible if name not in names and EPISODES[name].position not in taken]
        names += rng.choices(others, [EPISODES[name].weight for name in others])
    rng.shuffle(names)
    names.sort(key=lambda name: EPISODES[name].position)
    episodes = tuple((name, _twist(rng, EPISODES[name])) for name in names)
    return History(seed, managers, workers, autolock, _with_profile(engine, seed), keep_last, tuple(services), episodes)


def generate_forecast(seed: int) -> History:
    """The seed's other history: a small swarm, and only the episode `forecast`."""
    rng = random.Random(f"{seed} swarm of the {FORECAST}")
    hosts = rng.choice((["m1"], ["m1", "w1"]))
    engine = rng.choice(_ENGINES)
    stacks = Generator(rng, hosts, has_subpaths=engine != "20.10").swarm(stacks=2)
    return History(
        seed,
        managers=1,
        workers=len(hosts) - 1,
        autolock=rng.random() < 0.5,
        engine=_with_profile(engine, seed),
        keep_last=rng.choice((1, 2)),
        services=(*stacks, *added_services(seed, rng, hosts)),
        episodes=((FORECAST, Twist()),),
    )


def _with_profile(engine: str, seed: int) -> str:
    if profile := _PROFILES[seed % len(_PROFILES)]:
        return f"{engine.removesuffix('+containerd') if profile == 'userns' else engine}+{profile}"
    return engine


def _in_turn(seed: int) -> list[str]:
    """The episodes that the seed's remainders choose: one of all, and in most seeds one of the frequent ones."""
    focus = list(EPISODES)[seed % len(EPISODES)]
    frequent = [name for name, episode in EPISODES.items() if episode.is_frequent]
    turn = seed % _ROUND
    return list(dict.fromkeys([focus, *frequent[turn : turn + 1]]))


def _twist(rng: random.Random, episode: Episode) -> Twist:
    disturbances = episode.disturbances
    is_disturbed = disturbances and rng.random() < len(disturbances) / (len(disturbances) + 1.5)
    return Twist(
        rehearsal=rng.choice(("", "", "", "", "check", "unconfirmed")),
        disturbance=rng.choice(disturbances) if is_disturbed else "",
        step=rng.choice((0, 1, 1, 2) if episode.phases else (1, 1, 2, 2, 3, 4)),
        phase=rng.choice(episode.phases) if episode.phases and (is_disturbed or not disturbances) else "",
    )
