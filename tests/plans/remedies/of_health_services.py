# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The findings about services. Their remedies are commands on a host, so real hosts follow most of them."""

from __future__ import annotations

from remedies.findings import APPLICATIONS, CHECKS, cured_in
from remedies.listing import no_remedy, tested_by

ADVICE = APPLICATIONS + "data_advice.py"
TASKS = APPLICATIONS + "task_remedies.py"
SICK = CHECKS + "sick_services.py"
BELOW = "service_below_replicas"

_UPDATES = "test_health_commands.py::test_each_update_cures_its_finding"
cured_in(_UPDATES, "service_unpinned", CHECKS + "services.py", "Pin it: ")
cured_in(_UPDATES, "data_move_undone", CHECKS + "moves.py", "in its stack file", "docker service update")
cured_in(
    _UPDATES,
    "service_purpose_unclear",
    "plugin_utils/stores/points/backup/service_commands.py",
    "docker service update --detach --label-add",
)
_UNDO = "test_last_good_state.py::test_the_first_command_cures_each_service"
LAST_GOOD = "plugin_utils/operations/health/last_good.py"
cured_in(_UNDO, "update_paused", APPLICATIONS + "earlier_states.py", "quorate.swarm.bring_back")
cured_in(_UNDO, "reference_missing", LAST_GOOD, "docker node update")
cured_in(_UPDATES, "tasks_stuck", TASKS, "--update-order stop-first")
cured_in(_UPDATES, BELOW, TASKS, "docker network create", "--replicas-max-per-node", "--log-driver", "--mount-rm")
cured_in(_UPDATES, BELOW, ADVICE, "Run: docker node update {} {}")
cured_in(_UPDATES, BELOW, APPLICATIONS + "task_causes.py", "docker service update")

_READING = "test_health_commands.py::test_each_query_shows_the_cause"
cured_in(_READING, BELOW, TASKS, "docker service ps", "docker service logs", "docker ps -qn2", "ss -lntup")
cured_in(_READING, "tasks_keep_crashing", SICK, "docker service logs")

cured_in(
    "test_health_commands.py::test_a_bridge_that_covers_the_manager_is_removed",
    "cluster_port_blocked",
    "plugin_utils/operations/health/bridge_routes.py",
    "docker network rm",
)
cured_in(
    "test_health_causes.py::test_tasks_that_do_not_run",
    BELOW,
    TASKS,
    "docker service scale",
    "--reserve-memory",
    "--constraint-rm",
)
cured_in("test_health_symptoms.py::test_each_is_named", "ended_task_running", SICK, "Stop the container")
cured_in(
    "test_temporary_changes.py::test_leftovers_are_reported_and_not_revived",
    "temporary_change_left",
    CHECKS + "overrides.py",
    "If that run was interrupted, run: ",
)
cured_in(
    "test_image_logins.py::test_a_valid_login_is_restored_and_an_expired_one_gets_a_remedy_that_works",
    BELOW,
    TASKS,
    "--with-registry-auth",
)

_SEND_BACK = "test_send_back.py::"
cured_in(
    _SEND_BACK + "test_services_that_wait_for_their_node_get_it_back",
    BELOW,
    ADVICE,
    "Run: docker service update",
    "--availability active",
)
cured_in(
    _SEND_BACK + "test_tasks_that_have_left_their_data_are_sent_back_or_accepted",
    "task_left_data",
    ADVICE,
    "docker node update --label-add",
)
cured_in(_SEND_BACK + "test_networks_that_a_node_cannot_create", BELOW, TASKS, "ip link delete")
cured_in(
    _SEND_BACK + "test_servers_that_swarm_leaves_down_after_a_power_failure_start_by_their_remedies",
    BELOW,
    ADVICE,
    "start it: ",
    "start it on its data",
)

no_remedy(
    "names a program or a playbook, without a command",
    TASKS,
    "with docker image rm",
    "If docker run fails there",
    "If that node is lost, see quorate.swarm.restore_data",
)
cured_in(
    "test_health_commands.py::test_space_is_freed_without_a_loss", "disk_space", CHECKS + "disks.py", "Free up space"
)
no_remedy("asks for a later check, and cures nothing", APPLICATIONS + "tasks.py", "in three minutes")
no_remedy("points to a listing, and cures nothing", CHECKS + "data_backups.py", "To see which points are affected")
tested_by(
    "tests/scenarios/test_other_content.py::test_readers_get_their_chosen_backup_and_are_not_left_on_an_empty_path",
    APPLICATIONS + "readers.py",
    "list the path in swarm_shared_volumes",
    "--constraint-add",
)
