---
breaking_changes:
  - restore, replay - ``swarm_data_points`` also replaces the data of a surviving node, which is set aside. Check the
    volumes that you have restored this way with an earlier release, because they kept their content.
  - restore, replay - ``swarm_data_take_backup`` with ``all``, a stack or a service no longer replaces data that may be
    newer than the backup, as in a copied data root. To replace it, give its exact volume or path.
bugfixes:
  - restore - name any archive that is newer than the recovery point, with the command that brings its later objects back.
  - restore - a rerun starts the services that an interrupted run has stopped.
  - restore, replay, restore_data - flush loaded images to the disk, and load an image again after a power cut.
  - restore - the later of two overlapping runs no longer advises ``restore_replace_state``.
  - printed commands that restore data keep the ``swarm_data_use_copy`` of the run.
  - restore, recover_quorum, repair - a lost manager that the inventory knows by its DNS name no longer counts twice.
  - printed commands can be pasted if a path or a name has a blank.
