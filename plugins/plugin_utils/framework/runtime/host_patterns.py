# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives Ansible's own pattern matching the hosts and groups that a plugin knows."""

import typing as t

from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader


def inventory_of(groups: t.Mapping[str, t.Iterable[str]], hosts: t.Iterable[str] = ()) -> InventoryManager:
    """Return an inventory with these groups, and with further hosts that are in no group."""
    inventory = InventoryManager(DataLoader(), parse=False)
    for host in hosts:
        inventory.add_host(host)
    for group, members in groups.items():
        name = inventory.add_group(group)
        for host in members:
            inventory.add_host(host, name)
    return inventory
