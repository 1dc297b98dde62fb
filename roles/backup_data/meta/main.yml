--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Back up volumes, dumps and images, with a raft archive, as one recovery point
  standalone: false
