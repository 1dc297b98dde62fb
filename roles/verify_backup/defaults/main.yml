--- # written from meta/argument_specs.yml by make generate
verify_backup_newest: 0
verify_backup_level: raft
verify_backup_at: ""
verify_backup_data_select: []
