---
argument_specs:
  main:
    short_description: Renew the root CA, the join tokens and the unlock key of every swarm
    description:
      - Rotates the unlock key of each swarm as P(quorate.swarm.rotate_unlock_key#role) does, then its root CA and both
        join tokens with M(quorate.swarm.swarm_ca), and verifies the new certificate on every node's disk.
      - Then takes a backup, and lists the archives that contain the old keys.
      - Run it on all managers and workers of a swarm in one play without C(serial).
    options:
      renew_trust_confirmed:
        description: Confirm the renewal. Otherwise the run only reports what would stop working.
        type: bool
        default: false
      renew_trust_older_than:
        description:
          - Minimum age of the root CA in days. A newer CA is kept, so that a second run completes an interrupted
            renewal instead of repeating it. V(0) always renews.
        type: float
        default: 1
