---
# Adjust these values.
swarm_organization: Default
swarm_inventory: Docker Swarm
swarm_inventory_file: inventory/hosts.yml # in the project; "" if the inventory gets its hosts in another way
swarm_project_url: https://git.example.com/infrastructure/swarm-awx.git
swarm_report_host: web1
swarm_report_directory: /var/www/html
swarm_schedule_data_jobs: false # true once the job Swarm backup data has succeeded
swarm_key_export_host: safe1 # keeps the unlock keys in case AWX is lost
swarm_key_export_path: /root/swarm-escrow.vault

# Added to the variables of the inventory, unless it has them. Those of groups and hosts take precedence.
swarm_inventory_defaults:
  ansible_pipelining: true # fewer SSH commands; set it to false if sudo has requiretty
  swarm_escrow_program: escrow.py
  health_backup_hours: 26
  rotate_unlock_key_policy: older_than

# One job template per operation. One that stops engines runs one job at a time. Those that need unlock keys get
# the escrow, and the credential to update it. heartbeat names the environment variable from which configure.yml
# reads the job's swarm_heartbeat_url. A job that runs on localhost must not take the limit of its workflow.
swarm_job_templates:
  - name: Swarm prepare
    playbook: prepare.yml
  - name: Swarm health
    playbook: health.yml
    survey: health
    credentials: &escrow [Docker Swarm escrow, Controller]
  - name: Swarm backup
    playbook: backup.yml
    survey: backup
    heartbeat: SWARM_HEARTBEAT_BACKUP
    credentials: *escrow
  - name: Swarm verify backup
    playbook: verify_backup.yml
    credentials: *escrow
    extra_vars:
      verify_backup_data: false
  - name: Swarm backup data
    playbook: backup_data.yml
    survey: backup_data
    heartbeat: SWARM_HEARTBEAT_BACKUP_DATA
    credentials: *escrow
  - name: Swarm verify data
    playbook: verify_backup.yml
    survey: verify_data
    heartbeat: SWARM_HEARTBEAT_VERIFY_DATA
    credentials: *escrow
    extra_vars:
      verify_backup_data: true
  - name: Swarm list backups
    playbook: list_backups.yml
    credentials: *escrow
  - name: Swarm restore files
    playbook: restore_files.yml
    survey: restore_files
    credentials: *escrow
  - name: Swarm restore data
    playbook: restore_data.yml
    survey: restore_data
    credentials: *escrow
  - name: Swarm move data
    playbook: move_data.yml
    survey: move_data
  - name: Swarm report
    playbook: report.yml
    credentials: *escrow
    extra_vars:
      report_host: "{{ swarm_report_host }}"
      report_directory: "{{ swarm_report_directory }}"
  - name: Swarm restore
    playbook: restore.yml
    survey: restore
    credentials: *escrow
  - name: Swarm rotate unlock key
    playbook: rotate_unlock_key.yml
    survey: rotate_unlock_key
    credentials: *escrow
  - name: Swarm export escrow
    playbook: transfer_escrow.yml
    takes_limit: false
    credentials: *escrow
    extra_vars: &export
      key_export_host: "{{ swarm_key_export_host }}"
      key_export_path: "{{ swarm_key_export_path }}"
  - name: Swarm import escrow
    playbook: transfer_escrow.yml
    takes_limit: false
    credentials: *escrow
    extra_vars:
      <<: *export
      key_import: true
  - name: Swarm unlock
    playbook: unlock.yml
    credentials: *escrow
  - name: Swarm recover quorum
    playbook: recover_quorum.yml
    survey: recover_quorum
    credentials: *escrow
  - name: Swarm repair
    playbook: repair.yml
    survey: repair
    credentials: *escrow
  - name: Swarm maintain
    playbook: maintain.yml
    survey: maintain
    credentials: *escrow
  - name: Swarm notify
    playbook: notify.yml
    takes_limit: false
    credentials: [Swarm notification]

# An unhealthy swarm is still backed up if that is safe. Any failure sends a notification.
swarm_workflow:
  - identifier: health
    unified_job_template:
      name: Swarm health
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      always_nodes:
        - identifier: backup
      failure_nodes:
        - identifier: notify
  - identifier: backup
    unified_job_template:
      name: Swarm backup
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      success_nodes:
        - identifier: verify
      failure_nodes:
        - identifier: notify
  - identifier: verify
    unified_job_template:
      name: Swarm verify backup
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      success_nodes:
        - identifier: report
      failure_nodes:
        - identifier: notify
  - identifier: report
    unified_job_template:
      name: Swarm report
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      failure_nodes:
        - identifier: notify
  - identifier: export
    unified_job_template:
      name: Swarm export escrow
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      failure_nodes:
        - identifier: notify
  - identifier: notify
    unified_job_template:
      name: Swarm notify
      type: job_template
      organization:
        name: "{{ swarm_organization }}"

# The keys are exported after a failure too, because some swarms may have a new one.
swarm_rotation_workflow:
  - identifier: rotate
    unified_job_template:
      name: Swarm rotate unlock key
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      always_nodes:
        - identifier: export new keys
      failure_nodes:
        - identifier: rotation failed
  - identifier: export new keys
    unified_job_template:
      name: Swarm export escrow
      type: job_template
      organization:
        name: "{{ swarm_organization }}"
    related:
      failure_nodes:
        - identifier: rotation failed
  - identifier: rotation failed
    unified_job_template:
      name: Swarm notify
      type: job_template
      organization:
        name: "{{ swarm_organization }}"

# Workflows of one job, which send a notification when it fails.
swarm_notifying_workflows:
  - name: Swarm health check
    job: Swarm health
  - name: Swarm nightly data backup
    job: Swarm backup data
  - name: Swarm weekly data verification
    job: Swarm verify data

swarm_schedules:
  - name: Swarm nightly
    of: Swarm nightly
    rrule: "DTSTART:20260101T023000Z RRULE:FREQ=DAILY;INTERVAL=1"
  - name: Swarm health every hour
    of: Swarm health check
    rrule: "DTSTART:20260101T001500Z RRULE:FREQ=HOURLY;INTERVAL=1"
  - name: Swarm unlock keys every month
    of: Swarm key rotation
    rrule: "DTSTART:20260101T040000Z RRULE:FREQ=MONTHLY;INTERVAL=1"
  - name: Swarm data backup every night
    of: Swarm nightly data backup
    rrule: "DTSTART:20260101T003000Z RRULE:FREQ=DAILY;INTERVAL=1"
    enabled: "{{ swarm_schedule_data_jobs }}"
  - name: Swarm data verification every Sunday
    of: Swarm weekly data verification
    rrule: "DTSTART:20260104T060000Z RRULE:FREQ=WEEKLY;INTERVAL=1"
    enabled: "{{ swarm_schedule_data_jobs }}"
