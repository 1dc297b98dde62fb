---
bugfixes:
  - Copying or fetching an archive no longer fails when another task on that host removes its temporary directory.
  - backup_data - an image that is only saved for a dump, and whose layers the engine lacks, is a warning.
