---
bugfixes:
  - >-
    restore, recover_quorum, move_manager - replace a task on an overlay network whose container was created just before
    the engine's restart. It ran, but neither its service's name nor its published ports led to it.
