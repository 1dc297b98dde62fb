--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Recreate removed services, secrets, configs and networks
  standalone: false
