---
minor_changes:
  - swarm_info - add the subset ``storage``, and read each list of the engine only once.
  - restore, recover_quorum - make a quarter fewer module calls in a swarm without parked services or held tasks.
