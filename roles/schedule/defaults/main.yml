--- # written from meta/argument_specs.yml by make generate
schedule_state: present
schedule_name: quorate-swarm-backup
schedule_playbook: ""
schedule_inventory: ""
schedule_arguments: []
schedule_environment: {}
schedule_user: root
schedule_calendar: "*-*-* 02:00:00"
schedule_verification_calendar: ""
schedule_on_failure: []
schedule_method: auto
schedule_cron: "0 2 * * *"
schedule_program: ansible-playbook
schedule_directory: ""
schedule_environment_file: ""
schedule_persistent: true
schedule_timeout: 14400
schedule_lock_timeout: 3600
schedule_trial: true
