---
minor_changes:
  - Plans are labelled as plans with every callback, and an unconfirmed run says first that all checks passed.
  - The stdout callback ``quorate.swarm.summary`` prints only the plan, the progress, the result and each error once.
bugfixes:
  - The filters of the first release, such as ``majority`` and ``health_verdict``, work again.
removed_features:
  - place_command filter - use the module ``quorate.swarm.swarm_archive_fetch``.
  - report_page filter - use the role ``quorate.swarm.report``.
