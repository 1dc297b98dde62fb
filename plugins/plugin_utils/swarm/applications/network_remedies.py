# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that repair the overlay networks, and that keep every task with its data."""

from ....module_utils import say
from .observation import Observation

IN_FIREWALLS = "in both directions: in firewalld, ufw or any other firewall of the hosts, and in security groups"


def restart_engine(seen: Observation, host: str) -> str:
    """Advise how to restart the engine of a host, while its tasks with local data wait for it."""
    if not seen.swarm.host:
        return say.text(t"Recover the quorum, and then restart the engine of {host}")
    restart = say.playbook("health", {"health_remedy": "restart", "health_restart_hosts": host})
    return say.text(t"Restart the engine of {host}: {restart}")


def renew_endpoints(seen: Observation, host: str) -> str:
    """Return the remedy for a link that is dead although the data path port is open. Either end may have the wrong entries."""
    return say.text(t"one of the nodes may have stale forwarding entries. {restart_engine(seen, host)}")
