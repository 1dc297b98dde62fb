---
# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

requires_ansible: ">=2.22.0"

# The modules that take the connection options, which module_defaults sets once with "group/quorate.swarm.swarm".
action_groups:
  swarm:
    - swarm_address
    - swarm_backup
    - swarm_backup_info
    - swarm_bring_back
    - swarm_ca
    - swarm_data_adopt
    - swarm_data_arrival
    - swarm_data_backup
    - swarm_data_extract
    - swarm_data_handover
    - swarm_data_move
    - swarm_data_restore
    - swarm_data_services
    - swarm_data_verify
    - swarm_engine
    - swarm_gossip
    - swarm_history
    - swarm_hold
    - swarm_info
    - swarm_join_token_info
    - swarm_maintenance
    - swarm_member
    - swarm_move
    - swarm_node
    - swarm_quorum
    - swarm_rebalance
    - swarm_reconnect
    - swarm_recover
    - swarm_repair
    - swarm_repository_labels
    - swarm_restart_tasks
    - swarm_restore
    - swarm_send_back
    - swarm_storage_info
    - swarm_unlock
    - swarm_unlock_key
    - swarm_unpark
    - swarm_worker_identity

plugin_routing:
  # One action plugin gives these modules the shared settings and the keys of the escrow.
  modules:
    swarm_address:
      action_plugin: quorate.swarm.swarm_info
    swarm_backup:
      action_plugin: quorate.swarm.swarm_info
    swarm_bring_back:
      action_plugin: quorate.swarm.swarm_info
    swarm_ca:
      action_plugin: quorate.swarm.swarm_info
    swarm_data_adopt:
      action_plugin: quorate.swarm.swarm_info
    swarm_data_arrival:
      action_plugin: quorate.swarm.swarm_data_backup
    swarm_data_extract:
      action_plugin: quorate.swarm.swarm_data_backup
    swarm_data_files_info:
      action_plugin: quorate.swarm.swarm_data_backup
    swarm_data_handover:
      action_plugin: quorate.swarm.swarm_info
    swarm_data_restore:
      action_plugin: quorate.swarm.swarm_data_backup # which adds the repository
    swarm_data_services:
      action_plugin: quorate.swarm.swarm_info
    swarm_data_verify:
      action_plugin: quorate.swarm.swarm_data_backup
    swarm_engine:
      action_plugin: quorate.swarm.swarm_info
    swarm_gossip:
      action_plugin: quorate.swarm.swarm_info
    swarm_history:
      action_plugin: quorate.swarm.swarm_info
    swarm_hold:
      action_plugin: quorate.swarm.swarm_info
    swarm_join_token_info:
      action_plugin: quorate.swarm.swarm_info
    swarm_maintenance:
      action_plugin: quorate.swarm.swarm_info
    swarm_member:
      action_plugin: quorate.swarm.swarm_info
    swarm_metrics:
      action_plugin: quorate.swarm.swarm_info
    swarm_move:
      action_plugin: quorate.swarm.swarm_info
    swarm_node:
      action_plugin: quorate.swarm.swarm_info
    swarm_quorum:
      action_plugin: quorate.swarm.swarm_info
    swarm_rebalance:
      action_plugin: quorate.swarm.swarm_info
    swarm_reconnect:
      action_plugin: quorate.swarm.swarm_info
    swarm_recover:
      action_plugin: quorate.swarm.swarm_info
    swarm_repair:
      action_plugin: quorate.swarm.swarm_info
    swarm_repository_labels:
      action_plugin: quorate.swarm.swarm_info
    swarm_restart_tasks:
      action_plugin: quorate.swarm.swarm_info
    swarm_restore:
      action_plugin: quorate.swarm.swarm_info
    swarm_route_info:
      action_plugin: quorate.swarm.swarm_data_backup
    swarm_send_back:
      action_plugin: quorate.swarm.swarm_info
    swarm_storage_info:
      action_plugin: quorate.swarm.swarm_info
    swarm_unlock:
      action_plugin: quorate.swarm.swarm_info
    swarm_unlock_key:
      action_plugin: quorate.swarm.swarm_info
    swarm_unpark:
      action_plugin: quorate.swarm.swarm_info
    swarm_worker_identity:
      action_plugin: quorate.swarm.swarm_info
    # Removed modules
    swarm_restic_archive:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the module quorate.swarm.swarm_archive_copy instead.
    swarm_restic_fetch:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the module quorate.swarm.swarm_archive_fetch instead.
    swarm_unlock_key_escrow:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the module quorate.swarm.swarm_escrow instead.
  # Removed filters
  filter:
    address_traces:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.move_manager instead.
    archive_copies:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the module quorate.swarm.swarm_backup_info instead.
    backup_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.backup instead.
    backup_report:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.backup instead.
    backup_result:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.backup instead.
    backup_table:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.backup instead.
    bootstrap_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.bootstrap instead.
    copy_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.copy_archive instead.
    cron_fields:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.schedule instead.
    drain_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.drain_managers instead.
    fence_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.restore instead.
    health_verdict:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.health instead.
    host_addresses:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the variable hostvars instead.
    move_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.move_manager instead.
    name_list:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the filter ansible.builtin.split instead.
    needs_become:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the variable ansible_become instead.
    place_command:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the module quorate.swarm.swarm_archive_fetch instead.
    prometheus_metrics:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the variable swarm_metrics_directory instead.
    quorum_outlook:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.recover_quorum instead.
    rebalance_report:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rebalance instead.
    recovery_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.recover_quorum instead.
    rejoin_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rejoin_manager instead.
    remedy_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.health instead.
    remove_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.remove_node instead.
    report_page:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.report instead.
    rotation_plan:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rotate_unlock_key instead.
    rotation_report:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rotate_unlock_key instead.
    rotation_result:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rotate_unlock_key instead.
    rotation_step:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rotate_unlock_key instead.
    rotation_unproven:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rotate_unlock_key instead.
    schedule_command:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.schedule instead.
    succession:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.rejoin_manager instead.
    superseded_copies:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the module quorate.swarm.swarm_archive_copy instead.
    swarm_report:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.bring_nodes_back instead.
    time_spent:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the callback quorate.swarm.summary instead.
    verify_report:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.verify_backup instead.
    verify_result:
      tombstone:
        removal_version: 2.0.0
        warning_text: Use the role quorate.swarm.verify_backup instead.
