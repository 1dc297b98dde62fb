--- # written from meta/argument_specs.yml by make generate
maintain_engine_version: ""
maintain_packages: engine
maintain_reboot: needed
maintain_tasks: ""
maintain_workers_at_a_time: "1"
maintain_pause_after: 0
maintain_minutes: 0
maintain_allow_outage: false
maintain_rebalance: false
maintain_confirmed: false
