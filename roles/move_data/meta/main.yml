--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Move services to other nodes with their data
  standalone: false
