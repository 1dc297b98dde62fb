--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Spread the tasks of uneven services of every swarm in the inventory anew
  standalone: false
