---
- name: Repair a swarm that does not start
  import_playbook: quorate.swarm.repair
