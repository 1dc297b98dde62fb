---
# In a workflow, the artifact quorate_backup from the previous job locates the new archives.
- name: Verify the newest archive on each host that has a new one
  import_playbook: quorate.swarm.verify_backup
  vars:
    verify_backup_host: >-
      {{ quorate_backup.swarms | selectattr('good') | map(attribute='host') | join(',')
         if quorate_backup is defined else '' }}
    verify_backup_newest: 1
