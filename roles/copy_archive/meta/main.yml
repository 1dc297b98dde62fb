--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Copy an archive to the places where new ones are copied
  standalone: false
