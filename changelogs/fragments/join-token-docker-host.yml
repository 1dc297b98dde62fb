---
bugfixes:
  - >-
    Roles that join nodes read the join token through the Engine API, so ``docker_host`` and the other connection
    options in ``module_defaults`` apply to that step too.
