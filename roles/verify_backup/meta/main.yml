--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Verify archives of Docker Swarm state, up to a restore that nobody notices
  standalone: false
