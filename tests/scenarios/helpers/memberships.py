# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the managers of a lab as an administrator does by hand, and asks Docker whether the swarm still takes writes."""

from __future__ import annotations

import contextlib
import secrets
from typing import Any

from quorate_lab import Host, Lab
from quorate_lab.process import wait_until


class HandMade:
    """A swarm, and the hosts whose managers still vote in it."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.voters = [name for name in lab.hosts if name.startswith("m")]

    def __getitem__(self, name: str) -> Host:
        return self.lab.hosts[name]

    @property
    def manager(self) -> Host:
        return self[self.voters[0]]

    def node_id(self, name: str) -> str:
        return self[name].docker("info", "--format", "{{.Swarm.NodeID}}")

    def members(self) -> list[dict[str, Any]]:
        """The raft members as Docker lists them; empty during an election."""
        with contextlib.suppress(OSError):
            status, nodes = self.manager.api("GET", "/nodes", timeout=5)
            if status == 200:
                return [node for node in nodes if node.get("ManagerStatus")]
        return []

    def leader_first(self) -> list[str]:
        leaders = {node["Description"]["Hostname"] for node in self.members() if node["ManagerStatus"].get("Leader")}
        return sorted(self.voters, key=lambda name: name not in leaders)

    def lose(self, name: str) -> Host:
        """Return a host, which the caller is about to deprive of its vote."""
        self.voters.remove(name)
        return self[name]

    def leave(self, name: str) -> None:
        self.lose(name).docker("swarm", "leave", "--force")

    def join(self, name: str, role: str = "manager") -> None:
        self.await_write()
        token = self.manager.docker("swarm", "join-token", "--quiet", role)
        self[name].docker("swarm", "join", "--token", token, f"{self.manager.address}:2377")
        if role == "manager":
            self.voters.append(name)

    def rejoin(self, name: str, role: str = "manager") -> None:
        self.leave(name)
        self.join(name, role)

    def settle(self) -> None:
        """Wait for the first moment at which only the voters are listed as both ready and reachable."""

        def is_noticed() -> bool:
            ready = [node for node in self.members() if node["Status"]["State"] == "ready"]
            reachable = [node for node in ready if node["ManagerStatus"]["Reachability"] == "reachable"]
            return sorted(node["Description"]["Hostname"] for node in reachable) == sorted(self.voters)

        wait_until(is_noticed, timeout=120, what="Docker to notice the change")

    def writes(self) -> bool:
        config = {"Name": secrets.token_hex(8), "Data": "eA=="}
        try:
            return self.manager.api("POST", "/configs/create", config, timeout=6)[0] == 201
        except OSError:
            return False

    def await_write(self) -> None:
        wait_until(self.writes, timeout=120, what=f"a write with the votes of {', '.join(self.voters)}")
