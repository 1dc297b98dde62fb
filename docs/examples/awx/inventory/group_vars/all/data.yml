---
# Delete this file if you do not back up volume data.

# Jobs and nodes must both reach it.
swarm_data_repository:
  repository: s3:https://s3.example.com/backups/data
  password: "{{ vault_data_password }}"
  environment:
    AWS_ACCESS_KEY_ID: "{{ vault_s3_key_id }}"
    AWS_SECRET_ACCESS_KEY: "{{ vault_s3_secret }}"
  initialize: true
  keep_last: 7
  keep_daily: 14

# Only jobs get these credentials, so an intruder on a node cannot delete this repository.
swarm_data_copies:
  - name: offsite
    repository: s3:https://offsite.example.net/backups/data
    password: "{{ vault_offsite_password }}"
    environment:
      AWS_ACCESS_KEY_ID: "{{ vault_offsite_key_id }}"
      AWS_SECRET_ACCESS_KEY: "{{ vault_offsite_secret }}"
    initialize: true
    keep_last: 7
    keep_daily: 14
    keep_monthly: 12
