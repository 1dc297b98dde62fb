---
bugfixes:
  - Whenever an engine is stopped, remove the VXLAN interfaces that it has left, which keep tasks from starting.
