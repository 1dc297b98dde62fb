--- # written from meta/argument_specs.yml by make generate
list_backups_require_all: true
list_backups_inspect: 20
