---
# Delete this file if you do not back up volume data.

# Only jobs reach it. They relay the data, so the nodes get no credentials.
swarm_data_repository:
  repository: s3:https://s3.example.com/backups/data
  password: "{{ vault_data_password }}"
  environment:
    AWS_ACCESS_KEY_ID: "{{ vault_s3_key_id }}"
    AWS_SECRET_ACCESS_KEY: "{{ vault_s3_secret }}"
  initialize: true
  keep_last: 7
  keep_daily: 14

# A second repository, at another provider.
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
