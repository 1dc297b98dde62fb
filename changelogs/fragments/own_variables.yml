---
bugfixes:
  - >-
    roles - loops and internal variables no longer hide ``item`` or another variable that a setting refers to. In a loop
    over ``include_role``, a copy went to another directory than the report named.
  - >-
    roles - ignore, with a warning, a wrapper role's default that is invalid for the option of the same name. A warning
    also names the wrapper whose default applies.
  - >-
    health - render a ``health_reboot_command`` in play or role variables for the lost host. With
    ``inventory_hostname`` in it, the first host of the play was power-cycled.
minor_changes:
  - >-
    roles - warn of a repository password that is not a string, of a destination's key inside ``environment``, and of
    every unknown ``swarm_data_*`` variable.
