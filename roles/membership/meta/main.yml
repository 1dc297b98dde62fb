--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Make a host join or leave a swarm, from a manager (deprecated)
  standalone: false
