---
# Connect through the bastion, and use sudo.
ansible_become: true
ansible_ssh_common_args: "-o ProxyJump={{ ansible_user }}@{{ hostvars['bastion'].ansible_host }}"

# This repository's names for the groups that the collection calls swarm_managers and swarm_workers.
swarm_managers_group: docker_managers
swarm_workers_group: docker_workers

# Recovery points, with the swarm state and all data, go to the controller.
swarm_data_repository:
  directory: ~/swarm-data
  keep_last: 7
  keep_daily: 14
  keep_weekly: 8
  keep_monthly: 12

# The managers also keep archives of the swarm state, without volumes.
swarm_backup_directory: /srv/backups/swarm
backup_keep: 30
