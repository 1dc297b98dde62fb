---
bugfixes:
  - maintain - take the nodes in the order that the plan shows.
