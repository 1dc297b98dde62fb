---
minor_changes:
  - health - the remedies ``restart`` and ``reboot`` unlock an autolocked manager if the run has its key.
