--- # written from meta/argument_specs.yml by make generate
remove_points_ids: []
remove_points_confirmed: false
