---
minor_changes:
  - >-
    health - ``health_restart_hosts`` adds working nodes to ``health_remedy=restart``. The findings about overlay
    networks print this one command, which shows a plan, instead of a chain of up to five.
bugfixes:
  - >-
    health - for a manager that lacks its address, first advise to bring the address back. The only remedy was a
    confirmed move, which could take a manager from its VPN to its public address.
  - health - findings print the command that shows a plan, and no longer one that is already confirmed.
  - >-
    health, backup_data - data on a host whose node was removed by force is no longer called lost. The remedy joins the
    host again.
  - >-
    health - name the ports and addresses to allow in the firewall. The printed ``iptables`` command had no effect with
    firewalld.
  - health - the remedy of ``snapshot_large`` lacked the number of its ``--task-history-limit``.
  - health - the remedy for a service that ``replay`` has not started lacked ``replay_start=true``.
