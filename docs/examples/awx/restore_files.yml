---
- name: List or restore files of a recovery point
  import_playbook: quorate.swarm.restore_files
