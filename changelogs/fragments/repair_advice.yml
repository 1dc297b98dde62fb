---
bugfixes:
  - health, repair - the advised ``repair`` and ``move_manager`` commands print their plan, instead of being confirmed
    already. For a missing address, the first advice is to bring it back.
  - renew_trust - the plan refuses an external CA, an escrow that cannot be used, and settings with which the backup
    would fail. These failed only after the confirmation, some after a key was rotated.
  - repair - the advice for a worker that cannot be repaired says to wait until its node is down. A worker that joined
    earlier did not replace that node, and its held tasks stayed pending.
  - move_data, bring_back, replay - the advised ``docker service ps`` commands name their services.
