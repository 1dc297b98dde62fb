--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: List archives and recovery points
  standalone: false
