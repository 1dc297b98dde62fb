---
bugfixes:
  - >-
    restore_data - do not call a restore complete while its service fails. Like ``restore``, it then prints the command
    for the kept copy from before the restored one.
  - >-
    restore, replay, restore_data - the commands in errors about other content, and about data that no task would use,
    are no longer confirmed, and no longer give a variable twice.
  - >-
    restore, replay, restore_data - a printed map of nodes or ``swarm_data_from`` repeats the entries that you have
    given. Following two such messages in a row took back the first choice.
  - >-
    replay - the command that takes a kept copy afterwards names the swarm of that copy. It failed once the new swarm
    had a recovery point.
