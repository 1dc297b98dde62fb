---
- name: Find out which files the installed schedules lock, and what they run
  ansible.builtin.command:
    argv:
      - grep
      - -rsoE
      - "^#Ansible: .*|flock --close --timeout [0-9]+ .* -i .*"
      - /etc/systemd/system
      - /var/spool/cron
  register: __schedule_locks
  no_log: true # the arguments of a schedule may have a secret
  failed_when: false
  changed_when: false
  check_mode: false
