--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Tell what was created, changed and removed in every swarm, and when
  standalone: false
