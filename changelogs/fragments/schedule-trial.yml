---
bugfixes:
  - schedule - try the command as its user before installing it, instead of reporting success for a timer or cron job
    that cannot run. Set ``schedule_trial=false`` if Ansible or the hosts are set up later.
