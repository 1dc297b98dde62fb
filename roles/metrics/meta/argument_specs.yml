---
argument_specs:
  write:
    short_description: Deprecated. Use the variable swarm_metrics_directory
    description:
      - Deprecated, but it will keep working. Use C(swarm_metrics_directory) or M(quorate.swarm.swarm_metrics) instead.
      - Writes one file per swarm for the textfile collector of node_exporter.
    options:
      metrics_directory:
        description: The directory of the textfile collector. It must exist.
        type: path
        required: true
      metrics_host:
        description: The inventory host that has this directory.
        type: str
        default: localhost
      metrics_kind:
        description: The kind of run, V(health), V(backup) or V(verify).
        type: str
        choices: [health, backup, verify]
        required: true
      metrics_result:
        description: The result of the run.
        type: dict
        default: {}
