---
breaking_changes:
  - >-
    list_backups - a place that cannot be read fails the run, after the rest is listed. To accept an incomplete list,
    set ``list_backups_require_all=false``.
