--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Recreate another swarm's services, networks, secrets and configs
  standalone: false
