--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Make the hosts of an inventory one swarm
  standalone: false
