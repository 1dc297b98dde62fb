---
argument_specs:
  main:
    short_description: Restore a lost swarm from an archive and bring its managers back
    description:
      - Makes one host the first manager of the archived swarm, after every other manager of it was proven stopped or
        was named as lost, and then brings the managers and workers of the inventory back.
      - Run it on all managers and workers in one play, and name the archive in C(swarm_archive).
      - Does nothing until O(restore_confirmed=true), but verifies everything and says what it would do. A second run
        does only what is still missing.
    options:
      # Deprecated names, written from settings/old_names.py by make generate
      restore_age_identity:
        description: Deprecated. Use C(swarm_archive_age_identity) instead.
        type: raw
      restore_archive:
        description: Deprecated. Use C(swarm_archive) instead.
        type: raw
      restore_archive_on:
        description: Deprecated. Use C(swarm_archive_on) instead.
        type: raw
      restore_dead_man_timeout:
        description: Deprecated. Use C(swarm_dead_man_timeout) instead.
        type: raw
      restore_expect:
        description: Deprecated. Use C(swarm_expect) instead.
        type: raw
      restore_interface:
        description: Deprecated. Use C(swarm_interface) instead.
        type: raw
      restore_managers_group:
        description: Deprecated. Use C(swarm_managers_group) instead.
        type: raw
      restore_prefix:
        description: Deprecated. Use C(swarm_interface) instead.
        type: raw
      restore_restic:
        description: Deprecated. Use C(swarm_archive_restic) instead.
        type: raw
      restore_service_name:
        description: Deprecated. Use C(swarm_engine_service) instead.
        type: raw
      restore_unlock_key:
        description: Deprecated. Use C(swarm_unlock_keys) instead.
        type: raw
        no_log: true
      restore_wait_timeout:
        description: Deprecated. Use C(swarm_wait_timeout) instead.
        type: raw
      restore_workers_group:
        description: Deprecated. Use C(swarm_workers_group) instead.
        type: raw
      # End of the deprecated names
      restore_host:
        description: The host that has the address of the archived manager. Required unless the play has one host.
        type: str
        default: ""
      restore_at:
        description:
          - Restore the swarm as it was then, and not as it was when the archive was made. A time with its zone, such as
            V(2026-01-31 03:03 +01:00), V(before secret/db-password), which is right before that was removed, or the
            index of an entry of the raft log.
          - The run prints the point that it reaches. An object whose removal may have come before or after the time is
            kept, and reported as ambiguous.
          - An archive reaches back to its oldest raft snapshot. A moment out of reach is refused, with the range.
        type: str
        default: ""
      restore_rotate_unlock_key:
        description:
          - Rotate the unlock key of an autolocked swarm at the end, as Docker advises. It needs an escrow, see
            P(quorate.swarm.swarm#role); without one it is not done.
        type: bool
        default: true
      restore_confirmed:
        description: Say yes to the restore. Without it everything is verified and nothing is changed.
        type: bool
        default: false
      restore_lost_managers:
        description:
          - Managers that cannot be reached and are lost for good. They may stay in the inventory, and are not missed.
          - Name them as inventory hosts, host names, addresses or node IDs.
          - One that lives on and comes back splits the swarm. Be sure that it is off, or wiped.
        type: list
        elements: str
        default: []
      restore_replace_state:
        description:
          - Allow to put the swarm state of the host aside, and so take it out of the swarm that it is in, or to restore
            the archive over the swarm that came from it.
        type: bool
        default: false
      restore_allow_other_cluster:
        description: Allow O(restore_replace_state) on a host whose state is that of another swarm than the archive's.
        type: bool
        default: false
      restore_allow_missing_manifest:
        description: Allow an archive without manifest, such as a hand-made tar file, zip file or copied directory.
        type: bool
        default: false
      restore_allow_engine_downgrade:
        description: Allow an engine that is older than the one that made the archive.
        type: bool
        default: false
      restore_move_address:
        description:
          - Restore on a host that does not have the address of the archived manager. It is lent that address until
            another manager has joined, and the restored one has left and joined again at an address of its own.
          - Needs a second host among the managers of the inventory, and the address must be unused and lie in a subnet
            of the host.
        type: bool
        default: false
      restore_join:
        description:
          - Join the other hosts of the inventory.
          - With V(false), only running nodes reconnect. The report names the missing hosts, and the services that stay
            parked until C(bring_nodes_back) joins them.
          - O(restore_move_address) still joins the second manager that it needs.
        type: bool
        default: true
      restore_worker_timeout:
        description:
          - Seconds to wait for workers to reconnect before they are made to join again. C(swarm_wait_timeout), if set,
            replaces the default of 90.
        type: int
        default: 90
      restore_reissue_certificate:
        description:
          - If the node certificate in the archive has expired, V(auto) issues a new one and V(never) refuses.
        type: str
        choices: [auto, never]
        default: auto
