---
# Replace these with your hosts.
swarm_managers:
  hosts:
    manager1.example.com:
    manager2.example.com:
    manager3.example.com:
swarm_workers:
  hosts:
    worker1.example.com:
reports:
  hosts:
    web1: # swarm_report_host in controller/settings.yml
      ansible_host: web1.example.com
escrow_exports:
  hosts:
    safe1: # swarm_key_export_host in controller/settings.yml; outside the swarms, and without their backups
      ansible_host: safe1.example.com
