---
minor_changes:
  - swarm_plan - each phase declares the registered results that it reads. If a required result is missing, for example
    because a task was left out, the task fails instead of treating the result as skipped.
deprecated_features:
  - swarm_plan - the option ``seen`` is no longer needed. It keeps working.
bugfixes:
  - restore, recover_quorum - fail if the tasks that were held during the outage cannot be released, and report the
    tasks that were. The run used to succeed and leave them held.
