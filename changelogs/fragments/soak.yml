---
trivial:
  - tests - add ``make soak``, which tests the documented promises with random histories on real hosts.
