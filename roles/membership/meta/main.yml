--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Let a host join or leave a swarm, from one of its managers (deprecated)
  standalone: false
