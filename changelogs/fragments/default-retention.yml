---
breaking_changes:
  - >-
    The default retention is the last 14, 14 daily, 8 weekly and 12 monthly backups, so a busy day no longer erases the
    history. It applies to ``backup_keep``, and to each repository or destination that is a plain path, and takes over
    what the former default stored. Make room for up to 44 backups instead of 14, or set ``backup_keep: 14`` and
    ``keep_last: 14``. Explicit rules, and dictionaries without rules, are unchanged.
