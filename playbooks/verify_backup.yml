---
- name: Verify archives of Docker Swarm state (quorate.swarm.verify_backup)
  hosts: "{{ lookup('quorate.swarm.play_hosts', 'verify_backup', named_by='verify_backup_host') }}"
  strategy: linear
  gather_facts: false
  become: true
  roles:
    - role: quorate.swarm.verify_backup
