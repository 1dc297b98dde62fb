--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Verify Docker Swarm backups, up to a test restore in an isolated engine
  standalone: false
