---
- name: Unlock the managers
  import_playbook: quorate.swarm.unlock
