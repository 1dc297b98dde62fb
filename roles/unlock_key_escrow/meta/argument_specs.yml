---
argument_specs:
  main:
    short_description: Deprecated. Use the module swarm_escrow
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_escrow) instead.
      - Reads and writes the escrow of unlock keys.
      - Call it with C(tasks_from) set to C(read), C(write) or C(forget).
    options: {}
  read:
    short_description: Deprecated. Use the module swarm_escrow
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_escrow) instead.
      - Sets the fact C(unlock_key_escrow_entries) to the entries of a swarm, of a key, or to all of them, newest first,
        retired keys last. Each has C(cluster_id), C(fingerprint), C(created), C(retired)
        and C(key).
      - Runs on the controller. The host of the play need not be reachable.
    options:
      unlock_key_escrow_file: &file
        description:
          - Deprecated. Use C(swarm_escrow_file) instead.
          - File on the controller that holds the keys, encrypted with Ansible Vault by a vault secret of the run.
          - Set this or O(unlock_key_escrow_tasks).
        type: path
        default: ""
      unlock_key_escrow_vault_id: &vault_id
        description:
          - ID of the vault secret that encrypts O(unlock_key_escrow_file). Defaults to the file's current vault ID,
            then to the default of C(ansible-vault).
        type: str
        default: ""
      unlock_key_escrow_tasks: &tasks
        description:
          - Deprecated. Use C(swarm_escrow_program) instead.
          - Task file on the controller that reads and writes another store. The role's README lists its input and
            output variables.
        type: path
        default: ""
      unlock_key_escrow_cluster_id: &cluster_id
        description: ID of the swarm whose keys are read. Empty for all swarms.
        type: str
        default: ""
      unlock_key_escrow_fingerprint: &fingerprint
        description: Fingerprint of the key that is read. Empty for all keys.
        type: str
        default: ""
  forget:
    short_description: Deprecated. Use the module swarm_escrow
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_escrow) instead.
      - Empties the fact C(unlock_key_escrow_entries), so that no key stays in the memory of the run.
    options: {}
  write:
    short_description: Deprecated. Use the module swarm_escrow
    description:
      - Deprecated, but it will keep working. Use M(quorate.swarm.swarm_escrow) instead.
      - Adds a key, or changes when it was retired. No key is ever removed.
      - Verifies the write by reading it back. Sets the fact C(unlock_key_escrow_entries) to the entries of the swarm.
    options:
      unlock_key_escrow_file: *file
      unlock_key_escrow_vault_id: *vault_id
      unlock_key_escrow_tasks: *tasks
      unlock_key_escrow_cluster_id: *cluster_id
      unlock_key_escrow_fingerprint: *fingerprint
      unlock_key_escrow_entry:
        description:
          - The entry to store. C(cluster_id) and C(key) are required. C(created), which defaults to now, and C(retired)
            are times such as V(2026-01-31T02:03:04Z).
          - An existing key keeps its creation time, and its retirement time unless C(retired) is given.
        type: dict
        default: {}
