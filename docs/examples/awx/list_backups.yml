---
- name: List the archives and recovery points
  import_playbook: quorate.swarm.list_backups
