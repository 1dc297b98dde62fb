# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The simulated modules by name. The package simulated has what each answers, and does to the simulated world.

A module gets the options as the real one has them after its own argument specification was applied. Its answer has the
form of RETURN in the documentation of the real one; test_simulation.py holds every answer of every test against that.
"""

from __future__ import annotations

from collections.abc import Callable

from simulated.backup import swarm_backup, swarm_backup_info
from simulated.bring_back import swarm_bring_back
from simulated.call import Call
from simulated.data import (
    swarm_data_adopt,
    swarm_data_backup,
    swarm_data_restore,
    swarm_data_services,
    swarm_data_verify,
)
from simulated.engine import swarm_engine
from simulated.files import swarm_archive_info, swarm_data_extract, swarm_data_files_info
from simulated.gossip import swarm_gossip
from simulated.history import swarm_history
from simulated.info import swarm_info, swarm_quorum
from simulated.keys import swarm_ca, swarm_unlock, swarm_unlock_key
from simulated.member import swarm_address, swarm_join_token_info, swarm_member, swarm_node
from simulated.move import swarm_move, swarm_reconnect
from simulated.moving import swarm_data_handover, swarm_data_move
from simulated.nodes import swarm_maintenance, swarm_rebalance
from simulated.recover import swarm_recover, swarm_storage_info, swarm_unpark
from simulated.repair import swarm_repair, swarm_worker_identity
from simulated.repository_labels import swarm_repository_labels
from simulated.requirements import swarm_requirements, swarm_route_info
from simulated.restore import swarm_restore
from simulated.system import cron, package, setup, systemd, wait_for
from simulated.workloads import swarm_hold, swarm_send_back
from simulated_swarm import Json

#: Each takes the call and returns what the module returns.
MODULES: dict[str, Callable[[Call], Json]] = {
    function.__name__: function
    for function in (
        *(
            swarm_address,
            swarm_backup,
            swarm_backup_info,
            swarm_bring_back,
            swarm_ca,
            swarm_engine,
            swarm_gossip,
            swarm_history,
            swarm_hold,
            swarm_info,
            swarm_join_token_info,
            swarm_maintenance,
            swarm_member,
            swarm_move,
            swarm_node,
            swarm_reconnect,
            swarm_quorum,
            swarm_repository_labels,
            swarm_requirements,
            swarm_route_info,
            swarm_send_back,
        ),
        *(swarm_data_adopt, swarm_data_backup, swarm_data_restore, swarm_data_services),
        *(swarm_data_handover, swarm_data_move, swarm_data_verify),
        *(swarm_archive_info, swarm_data_extract, swarm_data_files_info),
        *(swarm_rebalance, swarm_recover, swarm_restore, swarm_storage_info, swarm_unpark, swarm_unlock),
        *(swarm_repair, swarm_worker_identity, swarm_unlock_key, setup, systemd, cron, wait_for, package),
    )
}
MODULES["apt"] = package
MODULES["systemd_service"] = MODULES["service"] = systemd
