---
minor_changes:
  - prepare - install restic on all nodes when ``swarm_data_repository`` is set, and name what the controller needs.
  - The AWX example has job templates, surveys and optional schedules to back up, verify and restore data.
