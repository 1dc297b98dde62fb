---
breaking_changes:
  - >-
    ``DOCKER_API_VERSION`` is no longer read. To pin the version of reads, set the modules' option ``api_version``.
    Changes always use the engine's own version.
bugfixes:
  - Updating a service with an old API version no longer removes the settings which that version lacks.
