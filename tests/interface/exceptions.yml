---
# Every difference from the released interface, with its reason. The changelog has its upgrade step.

changes:
  "role backup/main option backup_keep: default changed": A busy day erased all earlier archives.
  "role swarm/data option swarm_data_select: default changed": Volumes without a label had no backup.
  "role swarm/data option swarm_data_bind_mounts: default changed": The selection "all" left bind mounts out.
  "role swarm/data option swarm_require_readiness: default changed": A backup passed although no service would return.
  "role verify_backup/main option verify_backup_data: default changed": A verification passed without testing any data.
  "role verify_backup/main option verify_backup_read_parts: default changed": Older data was never read.
  "role health/main option health_backup_hours: default changed": A swarm without any archive passed.
  "role schedule/main option schedule_playbook: default changed": With a data repository, the timer stored no volume.
  "role list_backups/main option list_backups_require_all: default changed": An incomplete list passed for the whole.
