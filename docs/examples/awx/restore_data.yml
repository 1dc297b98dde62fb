---
- name: Restore data of a running swarm
  import_playbook: quorate.swarm.restore_data
