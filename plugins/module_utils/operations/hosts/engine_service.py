# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that the service which is about to be stopped is that of this engine."""

from __future__ import annotations

from ...errors import Refused
from ...host.activation import would_start_engine
from ...module import Host


def require_engine_service(host: Host) -> None:
    """Raise Refused if the engine runs in another service. Only warn if that cannot be verified, as with a stopped engine.

    Call it before Daemon.arm() and Daemon.start_later(), which would start the wrong service.
    """
    service = host.params.get("service_name", "docker")
    if host.check and would_start_engine(host.run, service, host.params.get("docker_host", "")):
        return  # asking for the data root would start the engine
    try:
        data_root = host.state.path.parent
    except Refused:  # the engine is stopped, and its configuration does not tell
        return
    if not host.daemon.identify_engine(data_root) and service != "docker" and "dockerd" not in host.daemon.definition():
        host.warn(
            f"Could not verify that the service {service} runs the engine: it does not mention dockerd, and no "
            f"running dockerd uses {data_root}. If it is another service, correct swarm_engine_service or service_name."
        )
