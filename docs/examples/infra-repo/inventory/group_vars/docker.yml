---
# Connect through the bastion, and use sudo.
ansible_become: true
ansible_ssh_common_args: "-o ProxyJump={{ ansible_user }}@{{ hostvars['bastion'].ansible_host }}"

# This repository's names for the groups that the collection calls swarm_managers and swarm_workers.
swarm_managers_group: docker_managers
swarm_workers_group: docker_workers

swarm_backup_directory: /srv/backups/swarm
backup_keep: 30
