--- # written from meta/argument_specs.yml by make generate
rebalance_services: []
rebalance_labels: []
rebalance_method: force_update
rebalance_minimum_moves: 1
rebalance_move_data: false
