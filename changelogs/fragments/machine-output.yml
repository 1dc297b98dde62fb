---
bugfixes:
  - All roles - with a stdout callback such as ``ansible.posix.json``, print plans, progress and verdicts to stderr.
