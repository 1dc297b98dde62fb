--- # written from meta/argument_specs.yml by make generate
health_managers_drained: false
health_certificate_days: 14
health_root_ca_days: 90
health_trust_days: 0
health_free_space: 1073741824
health_snapshot_size: 268435456
health_clock_skew: 10
health_backup_level: manifest
health_data_hours: 26
health_archives_on: ""
health_fail_on: error
health_settle_timeout: 60
health_ask_timeout: 60
health_remedy: none
health_restart_hosts: []
health_confirmed: false
health_reboot_command: ""
