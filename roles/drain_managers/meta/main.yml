--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Drain the managers so that they run no tasks
  standalone: false
