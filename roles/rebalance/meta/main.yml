--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Redistribute the tasks of unevenly spread services
  standalone: false
