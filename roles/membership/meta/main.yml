--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Deprecated. Use the module swarm_member
  standalone: false
