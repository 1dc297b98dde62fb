--- # written from meta/argument_specs.yml by make generate
prepare_method: auto
prepare_programs: []
prepare_wheels: ""
prepare_restic: ""
prepare_restic_sha256: ""
