---
- name: Install what the hosts need
  import_playbook: quorate.swarm.prepare
