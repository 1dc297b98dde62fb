--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: List recovery points, or remove them and free their space
  standalone: false
