---
bugfixes:
  - summary callback - list and count every warning. That of ``rotate_unlock_key`` about a missing manager was left out.
  - summary callback - break lines only between clauses. Words such as ``bind mount /srv`` were laid out as a
    command, and lost their commas.
