--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: List archives, or copy one to a host (deprecated)
  standalone: false
