--- # written from meta/argument_specs.yml by make generate
backup_hosts: []
backup_cluster_id: ""
backup_method: auto
backup_managers_take_traffic: true
backup_allow_control_plane_outage: false
backup_keep: auto
backup_leader: step_down
