---
# Surveys for manual launches; schedules use the defaults. AWX has no boolean question type,
# so booleans are choices between two strings that the roles accept.
swarm_surveys:
  health:
    - question_name: Lowest severity that fails the job
      variable: health_fail_on
      type: multiplechoice
      choices: [error, warning, never]
      default: error
      required: true
    - question_name: Maximum age of the newest backup in hours (0 skips the check)
      variable: health_backup_hours
      type: integer
      min: 0
      max: 8760
      default: 26
      required: true
  backup:
    - question_name: Allow a brief control plane outage in a single-manager swarm?
      variable: backup_allow_control_plane_outage
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
    - question_name: Number of archives per swarm to keep on a manager
      variable: backup_keep
      type: integer
      min: 1
      max: 1000
      default: 14
      required: true
  backup_data:
    - question_name: Seconds that containers may stay paused
      variable: backup_data_pause_limit
      type: integer
      min: 1
      max: 3600
      default: 60
      required: true
  verify_data:
    - &recovery_point
      question_name: Recovery point (latest, an ID or a time)
      variable: swarm_recovery_point
      type: text
      default: latest
      required: true
  restore_data:
    - question_name: Data to restore (comma-separated volume/NAME, service/NAME or stack/NAME; empty to cancel)
      variable: restore_data
      type: text
      required: false
    - *recovery_point
    - question_name: Nodes whose data goes to another host (old=new, comma-separated; {} for none)
      variable: restore_data_nodes
      type: text
      default: "{}" # Ansible does not take an empty string for a dictionary
      required: true
    - question_name: Cancel the unfinished restores instead?
      variable: restore_data_cancel
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: restore_data_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  restore:
    - question_name: Recovery point, to restore the data too (latest, an ID or a time)
      variable: swarm_recovery_point
      type: text
      default: ""
      required: false
    - question_name: Lost nodes that hosts of other names replace (old=new, comma-separated; {} for none)
      variable: restore_nodes
      type: text
      default: "{}" # Ansible does not take an empty string for a dictionary
      required: true
    - question_name: Host to restore on (optional with a recovery point)
      variable: restore_host
      type: text
      default: ""
      required: false
    - question_name: Path of the archive (empty with a recovery point)
      variable: swarm_archive
      type: text
      default: ""
      required: false
    - question_name: Inventory host that stores the archive (empty for the restore host)
      variable: swarm_archive_on
      type: text
      default: ""
      required: false
    - question_name: Unreachable managers that are permanently lost (comma-separated)
      variable: restore_lost_managers
      type: text
      default: ""
      required: false
    - question_name: Give the manager this host's address, if it is not the archived one?
      variable: restore_move_address
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
    - question_name: Set aside existing swarm state on the host?
      variable: restore_replace_state
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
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
      default: older_than
      required: true
    - question_name: Maximum key age in days, for older_than
      variable: rotate_unlock_key_older_than
      type: integer
      min: 1
      max: 3650
      default: 90
      required: true
  recover_quorum:
    - question_name: Unreachable managers that are permanently lost (comma-separated)
      variable: recover_quorum_lost_managers
      type: text
      default: ""
      required: false
    - question_name: Force a new cluster if starting and unlocking the managers does not restore the quorum?
      variable: recover_quorum_force
      type: multiplechoice
      choices: ["false", "true"]
      default: "true"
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
      default: ""
      required: false
    - question_name: Drop the committed changes that the plan lists as lost?
      variable: repair_allow_dropping_committed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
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
      default: ""
      required: false
    - question_name: Packages to upgrade
      variable: maintain_packages
      type: multiplechoice
      choices: [engine, all]
      default: engine
      required: true
    - question_name: Reboot policy
      variable: maintain_reboot
      type: multiplechoice
      choices: [never, needed, always]
      default: needed
      required: true
    - question_name: Minutes after which remaining nodes are left to the next job (0 for no limit)
      variable: maintain_minutes
      type: integer
      min: 0
      max: 10000
      default: 0
      required: true
    - question_name: Confirm the operation? If not, the job prints the plan and fails.
      variable: maintain_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
