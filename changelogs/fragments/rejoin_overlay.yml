---
bugfixes:
  - swarm_member - wait until a host that has left has removed its overlay networks. A quick join could cut them off.
  - The application check notices a node that has announced no endpoint, also if other nodes are outside the play.
