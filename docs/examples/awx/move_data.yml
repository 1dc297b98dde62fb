---
- name: Move services to other nodes with their data
  import_playbook: quorate.swarm.move_data
