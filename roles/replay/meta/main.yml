--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Create all that an archive has in another swarm
  standalone: false
