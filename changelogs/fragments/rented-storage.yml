---
bugfixes:
  - restic repositories - if opening one times out, quote the error that restic retried, such as a missing bucket.
  - restic repositories - a value like ``ANSIBLE_ASK_PASS=no`` no longer hides a missing repository or a lost pack.
  - backup_data - do not warn of a recovery sheet that was stored on R2, or without ``s3:GetObjectVersion``.
