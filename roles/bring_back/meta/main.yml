--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Create services, secrets, configs and networks again that were removed from a swarm
  standalone: false
