--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Restore a lost swarm from an archive and bring its managers back
  standalone: false
