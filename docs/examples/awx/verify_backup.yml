---
# In a workflow, the artifact quorate_backup from the previous job locates the new archives. For a standalone run,
# set verify_backup_host.
- name: Verify the newest archive on each host that has a new one
  import_playbook: quorate.swarm.verify_backup
  vars:
    verify_backup_host: >-
      {{ quorate_backup.swarms | selectattr('good') | map(attribute='host') | join(',')
         if quorate_backup is defined else 'set_verify_backup_host_to_the_host_that_shall_do_it' }}
    verify_backup_newest: 1
