---
bugfixes:
  - Messages no longer take a service, a volume or a word in a quoted error for a node or an option of the same
    name.
minor_changes:
  - The summary callback prints the name of a finished step as it is, not in the past tense.
