---
argument_specs:
  main:
    short_description: Rotate the root CA and join tokens
    description:
      - Replaces the raft key of each manager. Then rotates the unlock key of each swarm as
        P(quorate.swarm.rotate_unlock_key#role) does, and its root CA and both join tokens with
        M(quorate.swarm.swarm_ca). Verifies the new keys and certificates on every node's disk.
      - Then takes a backup, and lists the archives that contain the old keys.
      - Run it on all managers and workers of a swarm in one play without C(serial).
    options:
      renew_trust_confirmed:
        description: Confirm the rotation. Otherwise the run only reports what would stop working.
        type: bool
        default: false
      renew_trust_older_than:
        description:
          - Age in days from which the root CA is rotated, or V(0) for any age. A newer CA is kept, so that a second run
            completes an interrupted rotation instead of repeating it.
        type: float
        default: 1
