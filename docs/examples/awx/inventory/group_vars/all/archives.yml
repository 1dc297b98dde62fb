---
# Off-site archives. README.md shows how to write the vault_ variables.
swarm_copies:
  - repository: s3:https://s3.example.com/backups/archives
    # Without a password, the job runs restic with swarm_backup_password. With one, the manager does.
    password: "{{ vault_archives_password }}"
    environment:
      AWS_ACCESS_KEY_ID: "{{ vault_s3_key_id }}"
      AWS_SECRET_ACCESS_KEY: "{{ vault_s3_secret }}"
    initialize: true
    keep_last: 7
    keep_daily: 14
    keep_monthly: 12
