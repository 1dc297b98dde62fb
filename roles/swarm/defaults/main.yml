--- # written from meta/argument_specs.yml by make generate
swarm_managers_group: swarm_managers
swarm_workers_group: swarm_workers
swarm_engine_service: docker
swarm_zone_label: zone
swarm_expect: []
swarm_interface: ""
swarm_backup_directory: /var/backups/quorate-swarm
swarm_archive: ""
swarm_escrow_file: ""
swarm_escrow_program: ""
swarm_unlock_keys: []
swarm_accepted_findings: []
swarm_metrics_directory: ""
swarm_metrics_host: localhost
swarm_copies: []
swarm_archive_restic: {}
swarm_archive_age_identity: ""
