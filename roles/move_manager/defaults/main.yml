--- # written from meta/argument_specs.yml by make generate
move_manager_hosts: []
move_manager_confirmed: false
move_manager_lost_managers: []
move_manager_former: []
move_manager_worker_timeout: 90
