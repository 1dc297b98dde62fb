--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Judge the health of every swarm of the inventory
  standalone: false
