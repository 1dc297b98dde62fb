# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.plugin_utils.data.sources.swarm_settings import HostSettings, play_for
from ansible_collections.quorate.swarm.plugins.plugin_utils.planning.swarms import swarms_of
from ansible_collections.quorate.swarm.tests.unit import hosts
from ansible_collections.quorate.swarm.tests.unit.data_swarms import data_play


def selection(first, **by_host):
    """What the swarm selects, if the first host of the play selects C(first)."""
    task_results = {
        host: encode(HostSettings.of(hosts.play({}, swarm_data_select=own))) for host, own in by_host.items()
    }
    play = data_play(task_results={"settings": task_results}, swarm_data_select=first)
    own, conflicts = play_for(play, swarms_of(play.infos)[0])
    return own.shared.swarm_data_select, conflicts


def test_a_swarm_has_the_selection_of_its_own_hosts():
    assert selection(["other"], of_another_swarm=["other"], m1=["db"], w1=["db"]) == (["db"], [])
    assert selection(["other"], of_another_swarm=["other"], m1=[], w1=[]) == ([], [])


def test_it_is_enough_that_one_host_sets_it():
    assert selection([], m1=[], w1=["db"]) == (["db"], [])


def test_differing_values_are_named():
    found, (conflict,) = selection(["db"], m1=["db"], w1=["db"], w2=["wiki"])
    assert found == ["db"] and conflict.startswith(
        "swarm_data_select differs between m1, whose value was used, and w2."
    )
