---
minor_changes:
  - list_backups - new playbook and role that list the archives and recovery points of every place, with time, size,
    content, state and last verification, also when no node answers.
  - restore_files - new playbook and role that list the files of a recovery point, and restore files or a whole volume
    into a directory or a new volume, without stopping or overwriting anything.
  - remove_points - name the repository in the plan, and list points as ``list_backups`` does.
bugfixes:
  - remove_points - do not count a point whose data is missing as complete, in the list or in the warning that no
    complete point will be left.
