--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Write a report on every swarm in the inventory
  standalone: false
