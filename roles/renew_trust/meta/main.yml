--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Rotate the root CA, join tokens and unlock key of every swarm
  standalone: false
