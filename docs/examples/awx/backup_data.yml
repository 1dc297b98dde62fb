---
- name: Back up the data of every swarm
  import_playbook: quorate.swarm.backup_data
