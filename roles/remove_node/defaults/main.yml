--- # written from meta/argument_specs.yml by make generate
remove_node_node: ""
remove_node_confirmed: false
remove_node_force: false
remove_node_allow_stranded: false
remove_node_drain: true
remove_node_move_data: false
remove_node_archives_only: false
