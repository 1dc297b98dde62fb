--- # written from meta/argument_specs.yml by make generate
membership_host: ""
membership_cluster_id: ""
membership_role: manager
membership_former: []
membership_info: {}
membership_advertise_address: ""
membership_remote_address: ""
membership_service_name: docker
membership_wait_timeout: 120
