---
bugfixes:
  - health - the time to match volumes with their backups no longer grows with the square of their number.
