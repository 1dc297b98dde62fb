--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Check the health of every swarm in the inventory
  standalone: false
