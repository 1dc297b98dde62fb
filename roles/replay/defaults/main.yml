--- # written from meta/argument_specs.yml by make generate
replay_only: []
replay_except: []
replay_start: false
replay_nodes: {}
replay_confirmed: false
