---
minor_changes:
  - docs - the runbooks quote the messages that the playbooks print, so that an error can be searched for. A new
    glossary and a table of similar playbook names help to choose an operation.
