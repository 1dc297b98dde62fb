# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings of health about the overlay networks."""

from __future__ import annotations

from cases import KEY

from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.results import overlay
from remedies.findings import APPLICATIONS, CHECKS, change_facts, cured_in, cures, paste, record_calls, swarm

NETWORK = APPLICATIONS + "network.py"
REMEDIES = APPLICATIONS + "network_remedies.py"


def break_until_restart(user, broken, *, fault):
    """Give a host a fault of its overlay network, which a restart of its engine ends. It runs an unpinned database.

    Returns:
        The calls that stop or guard the engine.
    """
    swarm(user, key=KEY).update(services=["db"], databases={"db": user.world.hosts[broken]["node"]})
    user.world.hosts[broken]["volumes"] = ["db-data"]
    user.inventory["swarm_unlock_keys"] = [KEY]
    calls = record_calls("swarm_quorum", "swarm_hold", "swarm_engine")
    outsider = user.world.hosts[broken]

    def report(call, facts):
        if "overlay" not in call.options["gather"]:
            return
        is_fixed = any(host == broken and options.get("state") == "restarted" for dummy, host, options in calls)
        everybody = [host["address"] for host in call.world.hosts.values()]
        own = call.host["address"]
        reached = [
            address for address in everybody if is_fixed or (address == outsider["address"]) == (call.name == broken)
        ]
        paths = [overlay.PathProbe(address, 1450 * (address in reached)) for address in everybody if address != own]
        peers = everybody if fault == "forwarding" else reached
        network = overlay.OverlayNetwork("id-front", "front", False, False, peers, mtu=1450, paths=paths)
        absent = [overlay.AbsentPeer(outsider["node"], outsider["address"], "", fault == "keys")]
        facts["overlay"] = encode(overlay.OverlayInfo(0, [network], [] if outsider["address"] in peers else absent))

    change_facts(report)
    return calls


def steps_of(calls):
    return [(module, options.get("state") or options["stopping"]) for module, dummy, options in calls]


@cures("gossip_keys_differ", REMEDIES, "ansible-playbook quorate.swarm.health")
def a_worker_restarts_while_its_tasks_are_held(user):
    calls = break_until_restart(user, "w1", fault="keys")
    paste(user, (yield))
    assert steps_of(calls) == [
        ("swarm_hold", "present"),
        ("swarm_engine", "restarted"),
        ("swarm_engine", "ready"),
        ("swarm_hold", "absent"),
    ]


@cures("gossip_peer_missing", REMEDIES, "-e health_remedy=restart -e health_restart_hosts=", is_in_remedy=False)
def a_manager_restarts_after_a_check_of_the_quorum(user):
    calls = break_until_restart(user, "m3", fault="gossip")
    user.inventory["swarm_escrow_file"] = str(user.controller / "escrow.yml")
    assert not user.run("rotate_unlock_key", rotate_unlock_key_policy="never").failed
    text = yield
    user.run("health", health_remedy="restart", health_restart_hosts="m3")
    assert not calls
    paste(user, text)
    assert steps_of(calls)[:2] == [("swarm_quorum", [user.world.hosts["m3"]["node"]]), ("swarm_hold", "present")]
    assert user.world.state("m3") == "manager"


@cures("overlay_unreachable", NETWORK, "If no firewall is in the way")
def stale_forwarding_entries_are_renewed(user):
    break_until_restart(user, "w1", fault="forwarding")
    paste(user, (yield))


@cures("gossip_peer_missing", NETWORK, "Run on an inventory that has this node")
def a_worker_outside_the_play_is_introduced(user):
    swarm(user)
    worker = user.world.hosts["w1"]
    worker.update(gossip="late", unreachable="no route")

    def report(call, facts):
        if "overlay" in call.options["gather"] and call.name == "m1" and "gossip" in call.world.hosts["w1"]:
            facts["overlay"] = encode(
                overlay.OverlayInfo(0, [], [overlay.AbsentPeer(worker["node"], worker["address"], "", False)])
            )

    change_facts(report)
    text = yield
    user.world.hosts["w1"]["unreachable"] = ""
    paste(user, text)
    assert "gossip" not in user.world.hosts["w1"]


_OVERLAY = "test_overlay.py::"
_CAUSES = "test_health_causes.py::"
cured_in(_OVERLAY + "test_flushed_firewall_rules_and_their_remedy", "firewall_rules_missing", NETWORK, "iptables rules")
cured_in(
    _OVERLAY + "test_tasks_that_their_engine_has_not_announced",
    "service_name_unresolved",
    NETWORK,
    "neither the service's name",
)
cured_in(
    _CAUSES + "test_the_overlay_port_alone_and_its_remedy",
    "overlay_port_blocked",
    CHECKS + "network.py",
    "Allow {} between",
)
cured_in(
    _CAUSES + "test_a_missing_ingress_network_and_its_remedy", "ingress_missing", CHECKS + "network.py", "Create it on"
)
cured_in("test_health_symptoms.py::test_each_is_named", "forwarding_off", CHECKS + "network.py", "sysctl -w")
