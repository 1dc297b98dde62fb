---
# Adjust these values.
swarm_organization: Default
swarm_inventory: Docker Swarm
swarm_inventory_file: inventory/hosts.yml # in the project; "" if the inventory gets its hosts in another way
swarm_project_url: https://git.example.com/infrastructure/swarm-awx.git
swarm_report_host: web1
swarm_report_directory: /var/www/html
swarm_schedule_data_jobs: false # true once the inventory sets swarm_data_repository
swarm_verify_data_host: worker1.example.com # needs Docker, restic and room for the data

# One job template per operation. Jobs that stop engines never run concurrently. Those that need unlock keys get
# the escrow, and the credential to update it.
swarm_job_templates:
  - name: Swarm health
    playbook: health.yml
    survey: health
    credentials: &escrow [Docker Swarm escrow, Controller]
  - name: Swarm backup
    playbook: backup.yml
    survey: backup
    credentials: *escrow
  - name: Swarm verify backup
    playbook: verify_backup.yml
    credentials: *escrow
  - name: Swarm backup data
    playbook: backup_data.yml
    survey: backup_data
    credentials: *escrow
  - name: Swarm verify data
    playbook: verify_backup.yml
    survey: verify_data
    credentials: *escrow
    extra_vars:
      verify_backup_data: true
      verify_backup_host: "{{ swarm_verify_data_host }}"
  - name: Swarm restore data
    playbook: restore_data.yml
    survey: restore_data
    credentials: *escrow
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
  - identifier: notify
    unified_job_template:
      name: Swarm notify
      type: job_template
      organization:
        name: "{{ swarm_organization }}"

# Workflows of one job, which send a notification when it fails.
swarm_notifying_workflows:
  - name: Swarm nightly data backup
    job: Swarm backup data
  - name: Swarm weekly data verification
    job: Swarm verify data

swarm_schedules:
  - name: Swarm nightly
    of: Swarm nightly
    rrule: "DTSTART:20260101T023000Z RRULE:FREQ=DAILY;INTERVAL=1"
  - name: Swarm health every hour
    of: Swarm health
    rrule: "DTSTART:20260101T001500Z RRULE:FREQ=HOURLY;INTERVAL=1"
  - name: Swarm unlock keys every month
    of: Swarm rotate unlock key
    rrule: "DTSTART:20260101T040000Z RRULE:FREQ=MONTHLY;INTERVAL=1"
  - name: Swarm data backup every night
    of: Swarm nightly data backup
    rrule: "DTSTART:20260101T003000Z RRULE:FREQ=DAILY;INTERVAL=1"
    enabled: "{{ swarm_schedule_data_jobs }}"
  - name: Swarm data verification every Sunday
    of: Swarm weekly data verification
    rrule: "DTSTART:20260104T060000Z RRULE:FREQ=WEEKLY;INTERVAL=1"
    enabled: "{{ swarm_schedule_data_jobs }}"
