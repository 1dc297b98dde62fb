# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documentation of DAEMON in module_utils/argspec.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  service_name:
    description: Name of the Docker service. With systemd, the socket unit of the same name is stopped and started too.
    type: str
    default: docker
  state_directory:
    description:
      - The engine's swarm state directory. By default it is derived from the data root that the engine reports.
      - If the engine is down, the data root is read from C(--data-root) in its systemd unit, including drop-ins and
        environment files, or else from C(data-root) in C(/etc/docker/daemon.json) or the file named by
        C(--config-file).
      - The fallback is C(/var/lib/docker/swarm).
    type: path
"""
