--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Schedule backups on a control host with a systemd timer or cron
  standalone: false
