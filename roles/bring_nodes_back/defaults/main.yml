--- # written from meta/argument_specs.yml by make generate
bring_nodes_back_host: ""
bring_nodes_back_join: true
bring_nodes_back_send_back: []
bring_nodes_back_worker_timeout: 90
bring_nodes_back_return_timeout: 120
bring_nodes_back_skip_start: []
bring_nodes_back_before: {}
bring_nodes_back_known: {}
bring_nodes_back_lost_managers: []
bring_nodes_back_successors: {}
bring_nodes_back_settings: {}
bring_nodes_back_former: []
