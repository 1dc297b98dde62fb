--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Give managers whose hosts have other addresses a raft address of their host
  standalone: false
