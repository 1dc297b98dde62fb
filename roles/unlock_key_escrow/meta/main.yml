--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Read and write the escrow of unlock keys (deprecated)
  standalone: false
