---
- name: Write the report
  import_playbook: quorate.swarm.report
