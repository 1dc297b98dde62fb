---
- name: Run rolling maintenance
  import_playbook: quorate.swarm.maintain
