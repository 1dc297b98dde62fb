--- # written from meta/argument_specs.yml by make generate
move_data: [] # noqa var-naming[no-role-prefix] -- it is the name of the role
move_data_target: ""
move_data_source: ""
move_data_bind_mounts: false
move_data_existing: refuse
move_data_port: 0
move_data_cancel: false
move_data_discard_writes: false
move_data_confirmed: false
