# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of the modules that start a manager from a copy of a state directory."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  advertise_address:
    description:
      - The address at which other nodes reach this host, as an IP address or interface with an optional port.
      - It becomes the raft address of a manager that moves. By default that is the host's only address, or the only one in
        the subnet of the old address.
      - It may be an address behind NAT. A public one is believed if the host has only private ones. For any other, the module
        checks that a connection to it arrives at this host.
    type: str
    default: ""
  listen_address:
    description:
      - The new listen address, if the manager moves or this host does not have the previous one.
      - By default it stays, or follows the raft address if it was the same.
    type: str
    default: ""
  data_path_address:
    description: The new address for overlay traffic, under the same conditions and with the same default as O(listen_address).
    type: str
    default: ""
"""
