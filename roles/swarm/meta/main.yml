--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: The settings of a site, which all operations share
  standalone: false
