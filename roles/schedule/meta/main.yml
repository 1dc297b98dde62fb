--- # written from meta/argument_specs.yml by make generate
galaxy_info:
  description: Run the backup playbook by a timer of a control host
  standalone: false
