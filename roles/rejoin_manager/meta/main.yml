--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Make a broken manager a manager again, with fresh state
  standalone: false
