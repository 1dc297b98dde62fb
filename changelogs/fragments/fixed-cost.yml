---
minor_changes:
  - Playbooks spend less time on the controller, because planners are loaded once per run and modules are packed faster.
  - Modules that only use the Engine API no longer load ``cryptography`` and the raft readers.
