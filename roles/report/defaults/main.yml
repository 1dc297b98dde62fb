--- # written from meta/argument_specs.yml by make generate
report_directory: ""
report_host: localhost
report_names: {}
report_title: "Docker Swarm"
report_archives: 10
