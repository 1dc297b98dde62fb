---
minor_changes:
  - Modules start faster, because each of their files is compiled once, and ``swarm_info`` loads only what it gathers.
