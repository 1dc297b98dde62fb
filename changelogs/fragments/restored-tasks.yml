---
bugfixes:
  - >-
    restore, recover_quorum - a parked service that is on no network keeps its published ports in host mode. Its task
    used to start without them.
minor_changes:
  - >-
    health and the application check - the warning ``host_port_missing`` names a container that lacks a port which its
    service publishes in host mode, as after a restore with an earlier release. It fails a run that has lost the port,
    or that was meant to restore the service.
