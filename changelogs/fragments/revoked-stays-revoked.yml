---
breaking_changes:
  - restore, swarm_restore - both join tokens are replaced before the manager admits a join. Update stored tokens
    after a restore, or set ``restore_rotate_join_tokens=false`` (``rotate_join_tokens`` of the module).
  - restore - if the inventory lists workers, the nodes of the backup that it lacks are removed. Add them to the
    inventory, or name them in ``restore_keep_nodes``.
  - repair - a repair that drops committed log entries replaces both join tokens. Update stored tokens afterwards.
security_fixes:
  - restore - a restore made revoked join tokens and removed nodes valid again. If you have restored a swarm after
    revoking either, check ``docker node ls``, and run ``renew_trust``.
  - renew_trust - the raft key of each manager is replaced too. Before, an old archive and its unlock key decrypted
    later archives. Repeat a rotation that followed a leak, with ``renew_trust_older_than=0``.
minor_changes:
  - swarm_restore - new options ``remove_nodes`` and ``replaced_nodes``, and the return value ``nodes``.
  - swarm_unlock_key - new options ``raft_key`` and ``former_raft_key``, and the return value ``key_file.raft_key``.
