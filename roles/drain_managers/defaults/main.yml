--- # written from meta/argument_specs.yml by make generate
drain_managers_nodes: []
drain_managers_allow_stranded: false
drain_managers_move_data: false
