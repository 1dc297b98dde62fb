--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Restore volumes, services or stacks of a running swarm from a recovery point
  standalone: false
