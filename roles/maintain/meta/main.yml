--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Perform rolling maintenance on all nodes of each swarm
  standalone: false
