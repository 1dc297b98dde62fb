--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Install the libraries and programs that the hosts need
  standalone: false
