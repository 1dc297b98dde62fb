---
bugfixes:
  - move_manager - the move of a swarm's only manager fails if tasks that were held during an outage cannot be released.
