--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Remove a node from its swarm, whether its host is there or gone
  standalone: false
