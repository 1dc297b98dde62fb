--- # written from meta/argument_specs.yml by make generate
metrics_directory: ""
metrics_host: localhost
metrics_kind: ""
metrics_result: {}
