---
bugfixes:
  - health, unlock, bring_nodes_back - print a command that starts a server that its restart policy has left down, on
    its data. Report a global service that has lost only some of its tasks in this way.
  - health - warn of overlay networks that have not formed, also in the first two minutes after an engine start.
  - maintain, backup, unlock - do not wait for a job that rests during its restart delay.
  - unlock, backup, maintain - a hold no longer starts an ended replica of another node on an empty volume.
  - restore, bring_nodes_back - a job of swarm-cronjob that is pinned to the ID of a replaced node no longer runs
    outside its schedule.
  - backup_data - keep the copy from before also if the backup meets a failing service between two crashes.
  - health - a task that has left its data is still an error after a playbook has removed that host's former node entry.
  - backup_data - a service in a crash loop no longer uses up the attempts of a paused copy before the copy begins.
minor_changes:
  - bring_nodes_back - ``bring_nodes_back_send_back`` also starts tasks that their restart policy has left down.
