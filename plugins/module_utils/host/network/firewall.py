# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out whether the engine's iptables rules are still there. Reloading a firewall often deletes them."""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path

if t.TYPE_CHECKING:
    from ..daemon_config import DaemonConfig
    from ..runner import Runner

#: Connects the containers of overlay networks to the outside.
GATEWAY_BRIDGE = "docker_gwbridge"
_LEGACY_TABLES = Path("/proc/net/ip_tables_names")


def uses_iptables(config: DaemonConfig) -> bool:
    """Whether the engine is configured to write iptables rules."""
    return config.is_enabled("iptables", default=True) and not config.nftables_source


def has_engine_rules(run: Runner, *, masquerades: bool) -> bool | None:
    """Whether iptables forwards the gateway bridge's packets and, if it should, masquerades them. None if the rules are unreadable."""
    verdict = _has_rules(run, "iptables", masquerades)
    if verdict is False:
        return any(_has_rules(run, program, masquerades) for program in _variants())
    return verdict


def _variants() -> list[str]:
    """Return the iptables variants to query.

    The engine may use another variant than this user. The legacy one would load kernel modules if it is unused.
    """
    programs = ["iptables-nft"]
    with contextlib.suppress(OSError):
        if _LEGACY_TABLES.read_text().strip():
            programs.append("iptables-legacy")
    return programs


def _has_rules(run: Runner, program: str, masquerades: bool) -> bool | None:
    forwarding = _rules(run, program, "filter", "FORWARD")
    if forwarding is None:
        return None
    if "-j DOCKER" not in forwarding:
        return False
    if not masquerades:
        return True
    translation = _rules(run, program, "nat", "POSTROUTING")
    return None if translation is None else f"-o {GATEWAY_BRIDGE} " in translation


def _rules(run: Runner, program: str, table: str, chain: str) -> str | None:
    rc, out, dummy = run(["env", program, "--wait", "2", "--table", table, "--list-rules", chain])
    return out if rc == 0 else None
