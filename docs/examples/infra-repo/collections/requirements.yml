---
collections:
  - source: ../quorate.swarm # your checkout of the collection, relative to the working directory
    type: dir
