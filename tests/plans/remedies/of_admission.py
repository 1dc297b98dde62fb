# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The remedies for the nodes and join tokens that a restore revokes."""

from __future__ import annotations

from cases import RED
from simulated_site import Site

from remedies.listing import no_remedy, remedy

ADMISSION = "plugin_utils/operations/restore/admission.py"

no_remedy("names an option that the user has set", ADMISSION, "use restore_keep_nodes", "as restore_keep_nodes says")


def lose_manager(user, *, unlisted=()):
    """Back up m1 of a swarm with w1 and w2, wipe m1, drop hosts from the inventory, and return the archive's option."""
    if RED not in user.world.swarms:
        user.world.add_swarm(RED, ["m1"], ["w1", "w2"])
    archive = Site.add_archive(user, "m1")
    user.world.lose("m1")
    for name in unlisted:
        del user.world.hosts[name]
    return {"swarm_archive": str(archive)}


def hostnames(user):
    return sorted(entry["hostname"] for entry in user.world.swarms[RED]["nodes"].values())


@remedy(ADMISSION, "A removed node loses its labels")
def a_node_is_kept(user, words):
    plan = user.run("restore", **lose_manager(user, unlisted=["w2"]))
    user.add_options(plan, plan.after(words))
    assert hostnames(user) == ["m1", "w1", "w2"]


@remedy(ADMISSION, "which this run could not inspect")
def a_doubtful_node_is_removed(user, words):
    source = lose_manager(user, unlisted=["w2"])
    user.world.add_host("spare", group="swarm_workers", address="10.0.0.99", unreachable="it is off")
    plan = user.run("restore", **source)
    assert "Will admit the worker w2" in plan.output and "Will remove the worker" not in plan.output
    user.add_options(plan, plan.after(words))
    assert hostnames(user) == ["m1", "w1"]


@remedy("plugin_utils/operations/restore/checks.py", "To keep the archived ones")
def the_join_tokens_are_kept(user, words):
    plan = user.run("restore", **lose_manager(user))
    restored = user.add_options(plan, plan.after(words))
    assert not user.world.swarms[RED]["has_new_tokens"]
    assert "The archived root CA and join tokens stay valid" in restored.output
