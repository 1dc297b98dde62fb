--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Change a manager's raft address to the current address of its host
  standalone: false
