# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Written from roles/swarm/meta/argument_specs.yml by make generate."""

import dataclasses
import typing as t


@dataclasses.dataclass(frozen=True)
class SwarmOptions:
    swarm_managers_group: str = "swarm_managers"
    swarm_workers_group: str = "swarm_workers"
    swarm_engine_service: str = "docker"
    swarm_state_directory: str = ""
    swarm_zone_label: str = "zone"
    swarm_expect: list[dict[str, t.Any]] = dataclasses.field(default_factory=list)
    swarm_interface: str = ""
    swarm_wait_timeout: int | None = None
    swarm_dead_man_timeout: int | None = None
    swarm_backup_directory: str = "/var/backups/quorate-swarm"
    swarm_archive: str = ""
    swarm_archive_cluster_id: str = ""
    swarm_archive_on: str | None = None
    swarm_escrow_file: str = ""
    unlock_key_escrow_vault_id: str = ""
    swarm_escrow_program: str = ""
    swarm_disposable_volumes: list[str] = dataclasses.field(default_factory=list)
    swarm_rerun_jobs: list[str] = dataclasses.field(default_factory=list)
    swarm_shared_volumes: list[str] = dataclasses.field(default_factory=list)
    swarm_allow_empty_volumes: bool = False
    swarm_accepted_findings: list[str] = dataclasses.field(default_factory=list)
    swarm_prune_all_series: bool = False
    swarm_metrics_directory: str = ""
    swarm_metrics_host: str = "localhost"
    swarm_persistent_paths: list[str] = dataclasses.field(default_factory=list)
    swarm_unrelated_variables: list[str] = dataclasses.field(default_factory=list)
    swarm_copies: list[t.Any] = dataclasses.field(default_factory=list)
    swarm_archive_restic: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    swarm_archive_age_identity: str = ""
    swarm_data_repository: t.Any = ""
    swarm_data_copies: list[t.Any] = dataclasses.field(default_factory=list)
    swarm_data_allow_new_repository: bool = False
    swarm_data_use_copy: str = ""
    swarm_secrets_kept_in: t.Any = ""
    swarm_data_select: list[str] = dataclasses.field(default_factory=lambda: ["all"])
    swarm_require_readiness: bool = True
    swarm_data_bind_mounts: bool = True
    swarm_data_exclude: list[str] = dataclasses.field(default_factory=list)
    swarm_data_images: list[str] = dataclasses.field(default_factory=list)
    swarm_data_services: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    swarm_data_from: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    swarm_data_take_backup: list[str] = dataclasses.field(default_factory=list)
    swarm_data_keep_content: list[str] = dataclasses.field(default_factory=list)
    swarm_data_points: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    swarm_recovery_point: t.Any = ""
