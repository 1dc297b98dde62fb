---
minor_changes:
  - The README of each role is shorter, and begins with an example.
