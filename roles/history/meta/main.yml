--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: List what was created, changed and removed in each swarm
  standalone: false
