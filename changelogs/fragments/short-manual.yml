---
minor_changes:
  - The manual is a quarter shorter, and the README of each role begins with an example.
