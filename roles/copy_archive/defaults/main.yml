--- # written from meta/argument_specs.yml by make generate
copy_archive_archive: ""
