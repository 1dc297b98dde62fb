--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Write the result of a run as Prometheus metrics (deprecated)
  standalone: false
