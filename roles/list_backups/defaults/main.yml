--- # written from meta/argument_specs.yml by make generate
list_backups_require_all: false
list_backups_inspect: 20
