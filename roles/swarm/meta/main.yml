--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Settings shared by all operations
  standalone: false
