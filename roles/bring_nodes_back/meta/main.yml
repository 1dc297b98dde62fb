--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Bring the managers and workers of an inventory back into their swarm
  standalone: false
