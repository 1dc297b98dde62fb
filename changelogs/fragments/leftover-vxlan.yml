---
bugfixes:
  - swarm_reconnect - remove the VXLAN interfaces that the stopped engine has left, which keep tasks from starting.
