# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands for a service and its data that both a backup and health print."""

from .....module_utils import say
from .....module_utils.engine.services.purpose import JOB


def send_back_command(service: str) -> str:
    return say.playbook("bring_nodes_back", {"bring_nodes_back_send_back": service})


def declare_job_command(service: str) -> str:
    return say.command(t"docker service update --detach --label-add {JOB}=true {service}")
