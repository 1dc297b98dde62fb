---
argument_specs:
  main:
    short_description: Rotate the unlock key of every swarm in the inventory, and lose no key
    description:
      - Puts the current key of each swarm into the escrow, rotates it with M(quorate.swarm.swarm_unlock_key), puts
        the new key into the escrow, proves on the disk of every manager that its key file opens with the new key and
        no longer with the old one, and only then marks the old one as retired.
      - A run that was interrupted is finished by the next one.
      - Can also switch autolock on or off, likewise.
      - Run it on all managers of all swarms in one play without C(serial). It needs an escrow, see
        P(quorate.swarm.swarm#role).
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      rotate_unlock_key_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      rotate_unlock_key_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      rotate_unlock_key_policy: &policy
        description:
          - V(always) rotates the key, V(older_than) does so when the escrow knows it for
            O(rotate_unlock_key_older_than) days, V(never) only puts it into the escrow and proves it.
        type: str
        choices: [always, older_than, never]
        default: always
      rotate_unlock_key_older_than: &older_than
        description: Days after which a key is rotated with O(rotate_unlock_key_policy=older_than).
        type: int
        default: 90
      rotate_unlock_key_only:
        description:
          - Fingerprints of keys that became known, by the IDs of their swarms. Only these swarms take part, and a key
            is rotated only when it is still this one, or where the text is empty. A restore gives the key of its
            archive.
        type: dict
        default: {}
      rotate_unlock_key_autolock: &autolock
        description:
          - V(enabled) switches autolock on where it is off, V(disabled) switches it off where it is on. Neither
            rotates.
          - The last key stays in the escrow, because old archives and managers that were down need it.
        type: str
        choices: [unchanged, enabled, disabled]
        default: unchanged
      rotate_unlock_key_missing_managers: &missing_managers
        description:
          - Managers that are not there and should not keep the rotation from happening. They come back with their old
            key, which stays marked as needed until a later run proves that they have the new one.
          - Name them as inventory hosts, host names, addresses or node IDs.
        type: list
        elements: str
        default: []
  delegated:
    short_description: Rotate the unlock key of this host's swarm (deprecated)
    description:
      - Runs on one manager, and reaches the other managers of its swarm by delegation.
      - This entry point is deprecated. Use the main one with C(rotate_unlock_key_only) instead.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      rotate_unlock_key_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      rotate_unlock_key_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      # End of the deprecated names
      rotate_unlock_key_policy: *policy
      rotate_unlock_key_older_than: *older_than
      rotate_unlock_key_autolock: *autolock
      rotate_unlock_key_missing_managers: *missing_managers
