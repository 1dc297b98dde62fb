--- # written from meta/argument_specs.yml by make generate
restore_host: ""
restore_nodes: {}
restore_at: ""
restore_rotate_unlock_key: true
restore_rotate_join_tokens: true
restore_keep_nodes: []
restore_confirmed: false
restore_lost_managers: []
restore_replace_state: false
restore_allow_other_cluster: false
restore_allow_missing_manifest: false
restore_allow_engine_downgrade: false
restore_move_address: false
restore_first: []
restore_join: true
restore_worker_timeout: 90
restore_reissue_certificate: auto
