---
argument_specs:
  main:
    short_description: Read and write the escrow of unlock keys (deprecated)
    description:
      - This role is deprecated. Use M(quorate.swarm.swarm_escrow) instead.
      - Call it with C(tasks_from) set to C(read), C(write) or C(forget).
    options: {}
  read:
    short_description: Read unlock keys from the escrow
    description:
      - Sets the fact C(unlock_key_escrow_entries) to the entries of a swarm, of a key, or to all of them, newest first,
        those that are not retired before the others. Each has C(cluster_id), C(fingerprint), C(created), C(retired)
        and C(key).
      - It works on the controller. The host of the play need not be reachable.
    options:
      unlock_key_escrow_file: &file
        description:
          - File on the controller that holds the keys, encrypted with Ansible Vault by a vault secret of the run.
          - Set this or O(unlock_key_escrow_tasks).
        type: path
        default: ""
      unlock_key_escrow_vault_id: &vault_id
        description:
          - ID of the vault secret that encrypts O(unlock_key_escrow_file). By default the one that encrypted it before,
            else the one that C(ansible-vault) takes.
        type: str
        default: ""
      unlock_key_escrow_tasks: &tasks
        description:
          - File on the controller with tasks that read and write another store. The README of this role says what they
            are given and what they have to set.
        type: path
        default: ""
      unlock_key_escrow_cluster_id: &cluster_id
        description: ID of the swarm whose keys are read. Empty for those of all swarms.
        type: str
        default: ""
      unlock_key_escrow_fingerprint: &fingerprint
        description: Fingerprint of the key that is read. Empty for all keys.
        type: str
        default: ""
  forget:
    short_description: Forget the keys that were read
    description:
      - Empties the fact C(unlock_key_escrow_entries), so that no key stays in the memory of the run.
    options: {}
  write:
    short_description: Write an unlock key to the escrow
    description:
      - Adds a key, or changes when it was retired. No key is ever removed.
      - Reads it back before it goes on. Sets the fact C(unlock_key_escrow_entries) to the entries of the swarm.
    options:
      unlock_key_escrow_file: *file
      unlock_key_escrow_vault_id: *vault_id
      unlock_key_escrow_tasks: *tasks
      unlock_key_escrow_cluster_id: *cluster_id
      unlock_key_escrow_fingerprint: *fingerprint
      unlock_key_escrow_entry:
        description:
          - The key. C(cluster_id) and C(key) are needed; C(created), by default now, and C(retired) are times such as
            V(2026-01-31T02:03:04Z).
          - A key that is there keeps its time of creation, and its retirement too when C(retired) is not given.
        type: dict
        default: {}
