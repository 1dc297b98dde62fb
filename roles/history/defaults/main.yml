--- # written from meta/argument_specs.yml by make generate
history_objects: []
history_since: ""
history_newest: 50
history_file: ""
history_compared_with: ""
history_show_fields: []
