--- # written from meta/argument_specs.yml by make generate
unlock_key_escrow_cluster_id: ""
unlock_key_escrow_fingerprint: ""
unlock_key_escrow_entry: {}
