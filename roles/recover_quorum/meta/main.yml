--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Recover a swarm that has lost its quorum, and bring its managers back
  standalone: false
