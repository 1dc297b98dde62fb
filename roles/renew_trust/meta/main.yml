--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Renew the root CA, the join tokens and the unlock key of every swarm
  standalone: false
