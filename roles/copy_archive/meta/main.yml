--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Copy an existing archive to the configured destinations
  standalone: false
