---
bugfixes:
  - restore - only warn of a service that was already in a crash loop, also if its task ran at the moment of the backup.
