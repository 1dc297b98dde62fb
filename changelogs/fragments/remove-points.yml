---
minor_changes:
  - >-
    remove_points - new playbook and role. It lists recovery points, or removes those that you name, after a plan that
    shows the last copies among them. It needs no node, and works on a full disk.
