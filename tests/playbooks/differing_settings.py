# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A value of each setting for two swarms, staging and production, or the reason why it has none.

In a value, CONTROLLER stands for the swarm's own directory on the controller, and MONITOR for the URL of its own monitor.
"""

from __future__ import annotations

from typing import Any

from ansible.module_utils.common.yaml import yaml_load
from cases import BLUE, KEY, RED
from own_plays import ROOT
from simulated.facts import new_key

RECIPIENT = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kdqrjz2uqqp6l33"
STAGING_KEY = new_key("blue")


def _repository(name: str, password: str, keep_last: int) -> dict[str, Any]:
    place = f"local:CONTROLLER/{name}"
    return {"name": name, "repository": place, "password": password, "initialize": True, "keep_last": keep_last}


#: Staging's value and production's. Every role succeeds with all of them at once.
VALUES: dict[str, tuple[Any, Any]] = {
    "backup_allow_control_plane_outage": (True, False),
    "backup_data_full_copy": (False, True),
    "backup_data_give_up": ([], ["volume/gone"]),
    "backup_data_kept_copy_days": (11, 12),
    "backup_data_pause_limit": (13, 14),
    "backup_data_reread_days": (15, 16),
    "backup_data_time_limit": (1700, 1800),
    "backup_hosts": (["b1"], ["m1"]),
    "backup_keep": (2, {"keep_last": 5, "keep_daily": 7}),
    "backup_leader": ("refuse", "stop"),
    "backup_managers_take_traffic": (False, True),
    "backup_method": ("hot", "cold"),
    "backup_settle_timeout": (19, 20),
    "bring_nodes_back_join": (False, True),
    "bring_nodes_back_return_timeout": (21, 22),
    "bring_nodes_back_worker_timeout": (23, 24),
    "drain_managers_allow_stranded": (True, False),
    "drain_managers_nodes": (["b1"], ["m2", "m3"]),
    "health_ask_timeout": (140, 160),
    "health_backup_hours": (0, 48),
    "health_backup_level": ("manifest", "files"),
    "health_certificate_days": (25, 26),
    "health_clock_skew": (0, 270),
    "health_data_hours": (0, 28),
    "health_fail_on": ("never", "error"),
    "health_fault_tolerance": (0, 1),
    "health_free_space": (29, 30),
    "health_managers_drained": (False, True),
    "health_root_ca_days": (31, 32),
    "health_settle_timeout": (33, 34),
    "health_snapshot_size": (350_000_000, 360_000_000),
    "health_trust_days": (1, 0),
    "history_file": ("CONTROLLER/staging.jsonl", "CONTROLLER/production.jsonl"),
    "history_newest": (37, 38),
    "history_objects": (["secret"], ["secret", "service"]),
    "history_show_fields": (["args"], []),
    "history_since": ("2020-01-01 00:00 +00:00", ""),
    "list_backups_inspect": (1, 39),
    "list_backups_require_all": (False, True),
    "maintain_allow_outage": (True, True),
    "maintain_engine_version": ("newest", ""),
    "maintain_minutes": (0, 400),
    "maintain_packages": ("all", "engine"),
    "maintain_pause_after": (0, 1),
    "maintain_rebalance": (True, False),
    "maintain_reboot": ("needed", "never"),
    "maintain_tasks": ("CONTROLLER/tasks.yml", "CONTROLLER/tasks.yml"),
    "maintain_workers_at_a_time": ("100%", "1"),
    "move_manager_worker_timeout": (41, 42),
    "prepare_method": ("packages", "venv"),
    "prepare_programs": (["zstd"], ["rsync"]),
    "prepare_restic": ("", "/srv/restic"),
    "prepare_restic_sha256": ("", "5" * 64),
    "prepare_wheels": ("", "/srv/wheels"),
    "rebalance_labels": (["tier=front"], []),
    "rebalance_method": ("scale", "force_update"),
    "rebalance_minimum_moves": (1, 2),
    "rebalance_services": (["web"], ["*"]),
    "rejoin_manager_even_if_healthy": (True, False),
    "remove_node_allow_stranded": (True, False),
    "remove_node_archives_only": (True, False),
    "remove_node_drain": (False, True),
    "remove_node_force": (True, False),
    "remove_node_move_data": (True, False),
    "renew_trust_older_than": (36500, 0),
    "repair_allow_dropping_committed": (True, False),
    "repair_task_database_limit": (490, 500),
    "report_archives": (1, 5),
    "report_directory": ("CONTROLLER", "CONTROLLER"),
    "report_host": ("b2", "localhost"),
    "report_names": ({BLUE: "Blue"}, {RED: "Red"}),
    "report_title": ("Staging", "Production"),
    "restore_allow_engine_downgrade": (True, False),
    "restore_allow_missing_manifest": (True, False),
    "restore_allow_other_cluster": (True, False),
    "restore_first": (["service/cache"], []),
    "restore_join": (False, True),
    "restore_move_address": (True, False),
    "restore_reissue_certificate": ("never", "auto"),
    "restore_replace_state": (True, False),
    "restore_rotate_join_tokens": (False, True),
    "restore_rotate_unlock_key": (False, True),
    "restore_worker_timeout": (51, 52),
    "rotate_unlock_key_autolock": ("disabled", "enabled"),
    "rotate_unlock_key_older_than": (53, 54),
    "rotate_unlock_key_policy": ("never", "always"),
    "swarm_accepted_findings": (["single_manager"], []),
    "swarm_allow_empty_volumes": (True, False),
    "swarm_archive_cluster_id": (BLUE, RED),
    "swarm_backup_directory": ("/var/staging", "/var/production"),
    "swarm_copies": (
        ["CONTROLLER/archives"],
        [
            {"host": "localhost", "directory": "CONTROLLER/encrypted", "recipients": [RECIPIENT], "keep_last": 3},
            {"host": "m3", "directory": "/var/second", "keep_last": 4},
        ],
    ),
    "swarm_backup_password": ("password-of-staging", "password-of-production"),
    "swarm_data_allow_new_repository": (True, False),
    "swarm_data_bind_mounts": (False, True),
    "swarm_data_copies": ([], [_repository("offsite", "secret-of-offsite", 9)]),
    "swarm_data_exclude": (["*.tmp"], ["*.log"]),
    "swarm_data_repository": (_repository("blue", "secret-of-blue", 1), _repository("red", "secret-of-red", 8)),
    "swarm_data_select": (["service/cache"], ["all"]),
    "swarm_data_services": ({"cache": {"check": "true"}}, {"queue": {"check": "test -d /"}}),
    "swarm_dead_man_timeout": (550, 560),
    "swarm_disposable_volumes": (["queue-1"], ["cache"]),
    "swarm_engine_service": ("docker", "docker.service"),
    "swarm_escrow_file": ("CONTROLLER/escrow.yml", "CONTROLLER/escrow.yml"),
    "swarm_expect": (
        [{"query": "quorum.managers", "is": 1, "message": "Staging has one manager"}],
        [{"query": "quorum.managers", "at_least": 3, "message": "Production has three managers"}],
    ),
    "swarm_heartbeat_url": ("MONITOR", "MONITOR"),
    "swarm_interface": ("eth1", "eth0"),
    "swarm_metrics_directory": ("CONTROLLER/metrics", "CONTROLLER/metrics"),
    "swarm_metrics_host": ("b1", "localhost"),
    "swarm_persistent_paths": (["/srv/staging"], ["/srv/production"]),
    "swarm_prune_all_series": (True, False),
    "swarm_require_readiness": (True, False),
    "swarm_rerun_jobs": (["seed"], []),
    "swarm_secrets_kept_in": ("the wiki", "the safe"),
    "swarm_shared_volumes": (["db"], ["media"]),
    "swarm_state_directory": ("/var/staging-docker/swarm", "/var/production-docker/swarm"),
    "swarm_unlock_keys": ([STAGING_KEY], [KEY]),
    "swarm_unrelated_variables": (["backup_kept"], ["backup_methods"]),
    "swarm_wait_timeout": (57, 58),
    "swarm_zone_label": ("rack", "room"),
    "unlock_restart_if_stuck": (True, False),
    "verify_backup_at": ("", "2020-01-01 00:00 +00:00"),
    "verify_backup_data": (False, False),
    "verify_backup_level": ("manifest", "raft"),
    "verify_backup_newest": (1, 2),
}

#: Values that would hide the effect of others, or that fail a swarm. Each set replaces its part of VALUES in further runs.
VARIANTS: dict[str, dict[str, tuple[Any, Any]]] = {
    "backup-auto": {"backup_method": ("auto", "auto"), "backup_cluster_id": (BLUE, RED)},
    "backup-staging_is_refused": {
        "backup_method": ("cold", "hot"),
        "backup_allow_control_plane_outage": (False, True),
    },
    "backup_data-staging_lacks_an_image": {"swarm_data_images": (["all"], [])},
    "drain_managers-moving": {"drain_managers_move_data": (False, True), "drain_managers_nodes": (["b1"], ["m1"])},
    "health-strict_staging": {
        "health_archives_on": ("b2", ""),
        "health_backup_hours": (24, 48),
        "health_certificate_days": (10**5, 1),
        "health_free_space": (10**15, 1),
        "health_root_ca_days": (10**5, 1),
        "health_snapshot_size": (1, 10**9),
    },
    "health-remedy": {
        "health_remedy": ("none", "restart"),
        "health_reboot_command": ("false", "true"),
    },
    "history-archives": {
        "swarm_archive": ("", "latest"),
        "swarm_archive_on": ("b1", "m1"),
    },
    "list_backups-secondary": {"swarm_data_use_copy": ("", "offsite")},
    "maintain-no_outage_of_staging": {"maintain_allow_outage": (False, True)},
    "rebalance-moving": {"rebalance_move_data": (False, True)},
    "rotate_unlock_key-exposed": {
        "rotate_unlock_key_autolock": ("unchanged", "unchanged"),
        "rotate_unlock_key_missing_managers": ([], ["m3"]),
        "rotate_unlock_key_only": ({BLUE: "0" * 16}, {}),
        "rotate_unlock_key_policy": ("auto", "always"),
    },
    "verify_backup-data": {
        "swarm_recovery_point": ("", "latest"),
        "verify_backup_at": ("", ""),
        "verify_backup_data": (False, True),
        "verify_backup_data_select": ([], ["service/queue"]),
        "verify_backup_read_parts": (0, 2),
    },
}

#: The settings that have no value here, by the reason.
WITHOUT_VALUE = {
    "Ansible reads it before it knows any host.": "maintain_handlers swarm_managers_group swarm_workers_group",
    "It confirms one run, on the command line.": """
        health_confirmed maintain_confirmed move_manager_confirmed rejoin_manager_confirmed
        remove_node_confirmed renew_trust_confirmed repair_confirmed restore_confirmed
    """,
    "It names the hosts, the archive or the data of one incident, on the command line.": """
        bring_nodes_back_host bring_nodes_back_lost_managers bring_nodes_back_send_back bring_nodes_back_skip_start
        copy_archive_archive health_restart_hosts history_compared_with
        move_manager_hosts move_manager_lost_managers
        rejoin_manager_host remove_node_node repair_lost_managers repair_second_host
        restore_at restore_host restore_keep_nodes restore_lost_managers restore_nodes
        swarm_data_from swarm_data_keep_content swarm_data_points swarm_data_take_backup
    """,
    "A role that includes this one passes it.": """
        bring_nodes_back_before bring_nodes_back_former bring_nodes_back_known bring_nodes_back_settings
        bring_nodes_back_successors move_manager_former
    """,
    "It is read together with swarm_heartbeat_url.": "swarm_heartbeat_failure_url swarm_notify_urls",
    "The simulated runs have one vault secret.": "unlock_key_escrow_vault_id",
    "It needs a program that the simulated controller lacks.": """
        swarm_archive_age_identity swarm_archive_restic swarm_backup_former_passwords swarm_escrow_program
    """,
}


def settings_of(role: str) -> set[str]:
    """Return the options of all entry points of a role."""
    entry_points = yaml_load((ROOT / f"roles/{role}/meta/argument_specs.yml").read_text())["argument_specs"]
    return {name for entry_point in entry_points.values() for name in entry_point["options"]}
