--- # written from meta/argument_specs.yml by make generate
backup_data_pause_limit: 60
