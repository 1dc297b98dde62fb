--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: List or restore files of a recovery point, without replacing anything
  standalone: false
