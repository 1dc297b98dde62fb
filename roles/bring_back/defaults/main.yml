--- # written from meta/argument_specs.yml by make generate
bring_back: "" # noqa var-naming[no-role-prefix] -- it is the name of the role
bring_back_at: ""
bring_back_stop: []
bring_back_allow_older_image: false
bring_back_allow_other_swarm: false
bring_back_confirmed: false
