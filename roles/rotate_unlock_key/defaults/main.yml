--- # written from meta/argument_specs.yml by make generate
rotate_unlock_key_policy: auto
rotate_unlock_key_older_than: 90
rotate_unlock_key_only: {}
rotate_unlock_key_autolock: unchanged
rotate_unlock_key_missing_managers: []
