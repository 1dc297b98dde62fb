---
# Surveys for manual launches. AWX passes a default as an extra variable, to scheduled jobs too, and so would override
# the inventory. Only confirmations have one. AWX has no boolean type, so booleans are choices between two strings.
swarm_surveys:
  health:
    - question_name: Lowest severity that fails the job
      variable: health_fail_on
      type: multiplechoice
      choices: [error, warning, never]
      required: false
    - question_name: Maximum age of the newest backup in hours (0 skips the check)
      variable: health_backup_hours
      type: integer
      min: 0
      max: 8760
      required: false
  backup:
    - question_name: Backup method (cold stops the engine of one manager)
      variable: backup_method
      type: multiplechoice
      choices: [auto, cold, hot]
      required: false
    - question_name: Allow a cold backup of a swarm's only manager, with a brief control plane outage?
      variable: backup_allow_control_plane_outage
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Number of archives per swarm to keep on a manager
      variable: backup_keep
      type: integer
      min: 1
      max: 1000
      required: false
  backup_data:
    - question_name: Seconds that containers may stay paused
      variable: backup_data_pause_limit
      type: integer
      min: 1
      max: 3600
      required: false
  verify_data:
    - &recovery_point
      question_name: Recovery point (latest, an ID or a time)
      variable: swarm_recovery_point
      type: text
      required: false
    - &copy
      question_name: Secondary repository to read (a name in swarm_data_copies)
      variable: swarm_data_use_copy
      type: text
      required: false
  restore_files:
    - question_name: Volume, path of a bind mount, or service/NAME (empty lists them)
      variable: restore_files_source
      type: text
      required: false
    - question_name: Files and directories in it (comma-separated; empty for all)
      variable: restore_files_paths
      type: text
      required: false
    - *recovery_point
    - *copy
    - question_name: Inventory host that gets the files
      variable: restore_files_host
      type: text
      required: false
    - question_name: Directory to restore into (empty lists the files)
      variable: restore_files_directory
      type: text
      required: false
    - question_name: Restore into a new volume instead?
      variable: restore_files_as_volume
      type: multiplechoice
      choices: ["false", "true"]
      required: false
  move_data:
    - question_name: What to move (service/NAME, stack/NAME or node/NAME; empty to finish or cancel a move)
      variable: move_data
      type: text
      required: false
    - question_name: Target node (empty to let the job choose)
      variable: move_data_target
      type: text
      required: false
    - question_name: Move bind mounts too?
      variable: move_data_bind_mounts
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Existing data on the target
      variable: move_data_existing
      type: multiplechoice
      choices: [refuse, set_aside]
      required: false
    - question_name: Cancel the unfinished move instead?
      variable: move_data_cancel
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: move_data_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  restore_data:
    - question_name: Data to restore (comma-separated volume/NAME, service/NAME or stack/NAME; empty to cancel)
      variable: restore_data
      type: text
      required: false
    - *recovery_point
    - *copy
    - question_name: Nodes whose data goes to another host (old=new, comma-separated)
      variable: restore_data_nodes
      type: text
      required: false
    - question_name: Cancel the unfinished restores instead?
      variable: restore_data_cancel
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: restore_data_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  restore:
    - question_name: Recovery point (empty to plan the newest backup; then confirm the one that the plan names)
      variable: swarm_recovery_point
      type: text
      required: false
    - *copy
    - question_name: Lost nodes that hosts of other names replace (old=new, comma-separated)
      variable: restore_nodes
      type: text
      required: false
    - question_name: Host to restore on (empty for the one with the name of the archived manager)
      variable: restore_host
      type: text
      required: false
    - question_name: Archive, instead of a recovery point (latest, a file name or a path)
      variable: swarm_archive
      type: text
      required: false
    - question_name: Inventory host that has this path (empty for an off-site archive)
      variable: swarm_archive_on
      type: text
      required: false
    - question_name: Unreachable managers that are permanently lost (comma-separated)
      variable: restore_lost_managers
      type: text
      required: false
    - question_name: Give the manager this host's address, if it is not the archived one?
      variable: restore_move_address
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Set aside existing swarm state on the host?
      variable: restore_replace_state
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: restore_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  rotate_unlock_key:
    - question_name: Rotation policy
      variable: rotate_unlock_key_policy
      type: multiplechoice
      choices: [always, older_than, never]
      required: false
    - question_name: Maximum key age in days, for older_than
      variable: rotate_unlock_key_older_than
      type: integer
      min: 1
      max: 3650
      required: false
  recover_quorum:
    - question_name: Unreachable managers that are permanently lost (comma-separated)
      variable: recover_quorum_lost_managers
      type: text
      required: false
    - question_name: Force a new cluster if starting and unlocking the managers does not restore the quorum?
      variable: recover_quorum_force
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: recover_quorum_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  repair:
    - question_name: Unreachable managers that are permanently lost (comma-separated)
      variable: repair_lost_managers
      type: text
      required: false
    - question_name: Drop the committed changes that the plan lists as lost?
      variable: repair_allow_dropping_committed
      type: multiplechoice
      choices: ["false", "true"]
      required: false
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: repair_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  maintain:
    - question_name: Target engine version (newest uses each package manager's candidate)
      variable: maintain_engine_version
      type: text
      required: false
    - question_name: Packages to upgrade
      variable: maintain_packages
      type: multiplechoice
      choices: [engine, all]
      required: false
    - question_name: Reboot policy
      variable: maintain_reboot
      type: multiplechoice
      choices: [never, needed, always]
      required: false
    - question_name: Minutes after which remaining nodes are left to the next job (0 for no limit)
      variable: maintain_minutes
      type: integer
      min: 0
      max: 10000
      required: false
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: maintain_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
