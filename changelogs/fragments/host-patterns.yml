---
bugfixes:
  - move_manager - ``move_manager_hosts`` accepts the subscripts and regular expressions of Ansible's host patterns.
