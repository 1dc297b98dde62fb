---
argument_specs:
  main:
    short_description: Rotate or store the unlock key
    description:
      - Stores each swarm's current key in the escrow, rotates it with M(quorate.swarm.swarm_unlock_key) and stores the
        new key. Retires the old key after verifying that only the new key opens every manager's key file.
      - After an interruption, the next run stores the key that it finds, and then applies its policy.
      - Can also switch autolock on or off, with the same safeguards.
      - Run it on all managers of all swarms in one play without C(serial). It needs an escrow, see
        P(quorate.swarm.swarm#role).
    options:
      rotate_unlock_key_policy:
        description:
          - When to rotate the key. V(always) rotates it in every run. V(older_than) rotates it after
            O(rotate_unlock_key_older_than) days in the escrow. V(never) only stores and verifies the current key.
          - V(auto) means V(never) with O(rotate_unlock_key_autolock=enabled), and V(always) otherwise.
        type: str
        choices: [auto, always, older_than, never]
        default: auto
      rotate_unlock_key_older_than:
        description: Days after which a key is rotated with O(rotate_unlock_key_policy=older_than).
        type: int
        default: 90
      rotate_unlock_key_only:
        description:
          - Rotate only these exposed keys, given as fingerprints by cluster ID. Only these swarms are processed, and a
            key is rotated only if it still has this fingerprint or the value is an empty string. The value may also be
            a list of fingerprints. A restore passes the keys of its archive.
        type: dict
        default: {}
      rotate_unlock_key_autolock:
        description:
          - Switch autolock on or off. If it is already on, V(enabled) leaves the rotation to
            O(rotate_unlock_key_policy).
          - The last key stays in the escrow, because old archives and managers that were down need it.
        type: str
        choices: [unchanged, enabled, disabled]
        default: unchanged
      rotate_unlock_key_missing_managers:
        description:
          - Unavailable managers that should not block the rotation. Their old key stays marked as needed until a later
            run verifies that they have the new key.
          - A run that only stores the current key needs a quorum, and no such list.
          - Name them as inventory hosts, host names, addresses or node IDs.
        type: list
        elements: str
        default: []
