--- # written from meta/argument_specs.yml by make generate
repair_confirmed: false
repair_allow_dropping_committed: false
repair_lost_managers: []
repair_second_host: ""
repair_task_database_limit: 512
