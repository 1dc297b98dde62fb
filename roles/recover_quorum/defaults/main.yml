--- # written from meta/argument_specs.yml by make generate
recover_quorum_lost_managers: []
recover_quorum_confirmed: false
recover_quorum_force: true
recover_quorum_move_address: false
recover_quorum_join: true
recover_quorum_worker_timeout: 90
recover_quorum_bring_back: true
recover_quorum_settle_timeout: 60
recover_quorum_return_timeout: 120
