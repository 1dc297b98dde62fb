---
minor_changes:
  - >-
    move_data - changed behaviour. Once a task has run well on the target, the services no longer return to the source
    by themselves. Cancelling a move whose services have started there needs the new ``move_data_discard_writes``.
  - >-
    move_data - changed behaviour. The run fails, and names the volume, if a deployment has started a task on other data
    during the move.
  - >-
    move_data - the label ``quorate.swarm.move`` has version 2. An unfinished move of 1.1.0 can be finished or
    cancelled.
  - move_data - advise a backup after a move.
bugfixes:
  - >-
    move_data - do not wait for resting, failing or never-started services. That returned a healthy database to its
    older copy.
  - >-
    move_data - do not run a finished job again. It gets the new constraint and 0 replicas, unless it is in
    ``swarm_rerun_jobs``.
  - move_data - stay on the target if a deployment undoes the new constraint while the tasks start.
  - >-
    move_data - refuse a target that lacks a read-only path around moved data, the files of a path that stays, or a
    shared volume.
  - move_data - copy files that end in zeros correctly if the target has rsync before 3.3.
  - move_data - a cancellation gives up a move whose source has lost its data.
  - restore_data - an unfinished move blocks only the restore of its own services.
  - backup, maintain - keep the hold of an unfinished move.
