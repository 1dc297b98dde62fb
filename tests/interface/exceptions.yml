---
# Every difference from the released interface, with its reason. The changelog has its upgrade step.

changes:
  "role backup/main option backup_keep: default changed": A busy day erased all earlier archives.
