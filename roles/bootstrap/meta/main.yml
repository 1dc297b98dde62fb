--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Create a swarm from the hosts of an inventory
  standalone: false
