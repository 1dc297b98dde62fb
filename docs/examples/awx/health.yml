---
- name: Check the health of the swarms
  import_playbook: quorate.swarm.health
