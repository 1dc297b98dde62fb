--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Back up one manager of every swarm in the inventory
  standalone: false
