--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Take all nodes of swarms through maintenance, one after the other
  standalone: false
