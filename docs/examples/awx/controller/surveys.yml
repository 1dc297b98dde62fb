---
# What a person is asked when a job is started by hand; a schedule takes the defaults. AWX has no type for yes and no,
# so these are choices between two words, which the roles understand.
swarm_surveys:
  health:
    - question_name: When does it fail?
      variable: health_fail_on
      type: multiplechoice
      choices: [error, warning, never]
      default: error
      required: true
    - question_name: How many hours old may the newest backup be? 0 looks for none.
      variable: health_backup_hours
      type: integer
      min: 0
      max: 8760
      default: 26
      required: true
  backup:
    - question_name: May a swarm with a single manager be without it for some seconds?
      variable: backup_allow_control_plane_outage
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
    - question_name: How many archives of each swarm are kept on a manager?
      variable: backup_keep
      type: integer
      min: 1
      max: 1000
      default: 14
      required: true
  restore:
    - question_name: Which host, with the address of the archived manager, is restored?
      variable: restore_host
      type: text
      required: true
    - question_name: What is the path of the archive?
      variable: swarm_archive
      type: text
      required: true
    - question_name: On which host of the inventory is it, if not on that one?
      variable: swarm_archive_on
      type: text
      default: ""
      required: false
    - question_name: Which managers, that cannot be reached, are lost for good? Separate them by commas.
      variable: restore_lost_managers
      type: text
      default: ""
      required: false
    - question_name: May the state that is on the host be set aside?
      variable: restore_replace_state
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
    - question_name: Shall it really be done? Without it the job says what would be done, and fails.
      variable: restore_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  rotate_unlock_key:
    - question_name: When is a key rotated?
      variable: rotate_unlock_key_policy
      type: multiplechoice
      choices: [always, older_than, never]
      default: older_than
      required: true
    - question_name: After how many days, for older_than?
      variable: rotate_unlock_key_older_than
      type: integer
      min: 1
      max: 3650
      default: 90
      required: true
  recover_quorum:
    - question_name: Which managers, that cannot be reached, are lost for good? Separate them by commas.
      variable: recover_quorum_lost_managers
      type: text
      default: ""
      required: false
    - question_name: Shall it really be done? Without it the job says what would be done, and fails.
      variable: recover_quorum_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
  maintain:
    - question_name: Which version shall the engines have? newest is what each package manager would take.
      variable: maintain_engine_version
      type: text
      default: ""
      required: false
    - question_name: Which packages are upgraded?
      variable: maintain_packages
      type: multiplechoice
      choices: [engine, all]
      default: engine
      required: true
    - question_name: When are the hosts rebooted?
      variable: maintain_reboot
      type: multiplechoice
      choices: [never, needed, always]
      default: needed
      required: true
    - question_name: After how many minutes does no further node begin? 0 is no limit. The next job goes on.
      variable: maintain_minutes
      type: integer
      min: 0
      max: 10000
      default: 0
      required: true
    - question_name: Shall it really be done? Without it the job says what would be done, and fails.
      variable: maintain_confirmed
      type: multiplechoice
      choices: ["false", "true"]
      default: "false"
      required: true
