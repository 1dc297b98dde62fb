--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Drain the managers of swarms, so that they only manage
  standalone: false
