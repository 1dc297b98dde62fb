--- # written from meta/argument_specs.yml by make generate
restore_files_source: ""
restore_files_paths: []
restore_files_directory: ""
restore_files_as_volume: false
restore_files_host: ""
restore_files_raw_dump: false
restore_files_max_entries: 1000
