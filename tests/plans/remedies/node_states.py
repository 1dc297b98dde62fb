# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""States that the remedies of the operations on nodes share."""

from __future__ import annotations

from cases import RED
from simulated_swarm import Json

from remedies.user import Attempt, User


def usual_swarm(user: User, *, key: str = "") -> Json:
    """Add three managers and two workers, and return their swarm."""
    user.world.add_swarm(RED, ["m1", "m2", "m3"], ["w1", "w2"], key=key)
    return user.world.swarms[RED]


def add_database(user: User, host: str, **more: object) -> None:
    """Add the service db, whose only task has its volume on this host."""
    user.world.hosts[host]["data"] = {"db": "orders"}
    application = {"source": "db", "labels": {}, "slots": [user.world.hosts[host]["node"]], **more}
    user.world.swarms[RED]["applications"] = {"db": application}


def refusal(user: User, playbook: str, words: str, **options: object) -> Attempt:
    """Return a run that fails with these words."""
    attempt = user.run(playbook, **options)
    assert attempt.failed and attempt.after(words), attempt.output
    return attempt


def succeeds(attempt: Attempt) -> Attempt:
    assert not attempt.failed, attempt.output
    return attempt
