---
bugfixes:
  - >-
    All modules - a malformed or oversized label, record, manifest or reply of restic gives an error with its cause
    instead of a traceback. ``docs/reference/archive_format.md`` states the limits.
