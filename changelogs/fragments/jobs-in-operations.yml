---
minor_changes:
  - restore_data - ``swarm_rerun_jobs`` names the jobs that run again on the restored data.
  - bring_back, replay - changed behaviour. A finished job is left out unless it is named as ``service/NAME``.
  - restore_data - changed behaviour. The run refuses while a one-shot job is running on the data.
bugfixes:
  - restore_data - do not run a finished job again over the restored data.
  - restore, recover_quorum, rejoin_manager - do not run a finished job again by changing its constraints, and name
    the jobs that Swarm may run again.
  - Restores, replays, drains and engine stops no longer wait for periodic jobs, or for other services that did not
    work before.
  - restore - after a move, carry the pin of a service to its surviving data, and do not mark the outdated copy as
    current.
