--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Rotate the unlock key of every swarm in the inventory without losing a key
  standalone: false
