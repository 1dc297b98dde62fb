---
minor_changes:
  - swarm_escrow - the option ``entries`` imports the keys of another escrow with their times.
  - swarm_unlock - restore the options ``restart_if_stuck`` and ``dead_man_timeout``, and the result ``kek_version``.
  - swarm_unlock_key - ``rotate`` accepts ``never``, ``always`` and ``older_than`` as well as a boolean. All former
    options and return values are available again.
bugfixes:
  - The role ``unlock_key_escrow``, a task file as the escrow, the module ``swarm_unlock_key_escrow`` and the entry
    point ``delegated`` of ``rotate_unlock_key`` work again, with a deprecation warning.
  - Warn when the escrow file does not exist.
  - The examples for HashiCorp Vault and AWX read or migrate escrows that have one secret for each swarm.
  - AWX example - fail the workflow when a job fails, wait for the project, add an inventory source, and honour the
    TLS setting and API path of the controller.
