--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Deprecated. Use the variable swarm_metrics_directory
  standalone: false
