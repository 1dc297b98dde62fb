---
# Creates the AWX resources. Run it once, and after every change of settings.yml or surveys.yml:
#   ansible-galaxy collection install awx.awx
#   export CONTROLLER_HOST=https://awx.example.com CONTROLLER_OAUTH_TOKEN=...
#   export SWARM_SSH_KEY="$(cat id_ed25519)" SWARM_VAULT_PASSWORD=... SWARM_NOTIFY_URL=...
#   export SWARM_HEARTBEAT_BACKUP=... SWARM_HEARTBEAT_BACKUP_DATA=... SWARM_HEARTBEAT_VERIFY_DATA=...  # optional
#   ansible-playbook controller/configure.yml
# Existing secrets are not overwritten. Change them in AWX. But if a public field of a credential differs from this
# file, such as its user or host, the whole credential is reset.

- name: Configure the swarm operations in AWX
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [settings.yml, surveys.yml]
  tasks:
    - name: Declare the project
      awx.awx.project:
        name: Docker Swarm
        organization: "{{ swarm_organization }}"
        scm_type: git
        scm_url: "{{ swarm_project_url }}"
        scm_update_on_launch: true
        wait: true # AWX refuses job templates until the first update has listed their playbooks

    - name: Declare the inventory
      awx.awx.inventory:
        name: "{{ swarm_inventory }}"
        organization: "{{ swarm_organization }}"
      register: declared_inventory

    # The module replaces all variables, including those that were imported or entered in AWX.
    - name: Add the missing defaults to the variables of the inventory
      awx.awx.inventory:
        name: "{{ swarm_inventory }}"
        organization: "{{ swarm_organization }}"
        variables: "{{ swarm_inventory_defaults | combine(existing) }}"
      vars:
        existing: >-
          {{ lookup('awx.awx.controller_api', 'inventories/' ~ declared_inventory.id).variables
             | from_yaml | default({}, true) }}
      when: swarm_inventory_defaults | reject('in', existing) | list | length > 0

    - name: Import the inventory from the project
      awx.awx.inventory_source:
        name: Docker Swarm hosts
        organization: "{{ swarm_organization }}"
        inventory: "{{ swarm_inventory }}"
        source: scm
        source_project: Docker Swarm
        source_path: "{{ swarm_inventory_file }}"
        overwrite: true
        update_on_launch: true
      when: swarm_inventory_file | default('', true) | length > 0

    - name: Declare the credential types
      awx.awx.credential_type:
        name: "{{ item.name }}"
        kind: cloud
        inputs:
          fields:
            - id: secret
              label: "{{ item.label }}"
              type: string
              secret: true
        injectors: "{{ item.injectors }}"
      loop:
        - name: Docker Swarm escrow
          label: Unlock keys, which the jobs write
          injectors:
            file:
              template: !unsafe "{{ secret }}"
            env:
              SWARM_ESCROW: !unsafe "{{ tower.filename }}"
        - name: Swarm notification
          label: Address of the webhook
          injectors:
            extra_vars:
              notify_url: !unsafe "{{ secret }}"
        - name: Swarm heartbeat
          label: URL of the monitor, or empty
          injectors:
            extra_vars:
              swarm_heartbeat_url: !unsafe "{{ secret }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Declare the credentials
      awx.awx.credential:
        name: "{{ item.name }}"
        organization: "{{ swarm_organization }}"
        credential_type: "{{ item.type }}"
        inputs: "{{ item.inputs }}"
        update_secrets: false
      loop:
        - name: Swarm hosts
          type: Machine
          inputs:
            username: deploy
            become_method: sudo
            ssh_key_data: "{{ lookup('ansible.builtin.env', 'SWARM_SSH_KEY') }}"
        - name: Swarm vault
          type: Vault
          inputs:
            vault_id: swarm
            vault_password: "{{ lookup('ansible.builtin.env', 'SWARM_VAULT_PASSWORD') }}"
        - name: Controller
          type: Red Hat Ansible Automation Platform
          inputs:
            host: "{{ lookup('ansible.builtin.env', 'CONTROLLER_HOST') }}"
            oauth_token: "{{ lookup('ansible.builtin.env', 'CONTROLLER_OAUTH_TOKEN') }}"
            verify_ssl: "{{ lookup('ansible.builtin.env', 'CONTROLLER_VERIFY_SSL') | default(true, true) | bool }}"
        - name: Swarm notification
          type: Swarm notification
          inputs:
            secret: "{{ lookup('ansible.builtin.env', 'SWARM_NOTIFY_URL') }}"
      loop_control:
        label: "{{ item.name }}"
      no_log: true

    - name: Declare a heartbeat for each job, so that the success of one does not hide the failure of another
      awx.awx.credential:
        name: "{{ item.name }} heartbeat"
        organization: "{{ swarm_organization }}"
        credential_type: Swarm heartbeat
        inputs:
          secret: "{{ lookup('ansible.builtin.env', item.heartbeat) }}"
        update_secrets: false
      loop: "{{ swarm_job_templates | selectattr('heartbeat', 'defined') }}"
      no_log: true

    - name: Create an empty escrow unless one exists
      awx.awx.credential:
        name: Docker Swarm escrow
        organization: "{{ swarm_organization }}"
        credential_type: Docker Swarm escrow
        state: exists

    - name: Declare the job templates
      awx.awx.job_template:
        name: "{{ item.name }}"
        organization: "{{ swarm_organization }}"
        project: Docker Swarm
        inventory: "{{ swarm_inventory }}"
        playbook: "{{ item.playbook }}"
        credentials: >-
          {{ ['Swarm hosts', 'Swarm vault'] + item.credentials | default([])
             + ([item.name ~ ' heartbeat'] if item.heartbeat is defined else []) }}
        extra_vars: "{{ item.extra_vars | default({}) }}"
        ask_limit_on_launch: "{{ item.takes_limit | default(true) }}"
        ask_variables_on_launch: true
        allow_simultaneous: false
        survey_enabled: "{{ item.survey is defined }}"
        survey_spec: >-
          {{ {'name': '', 'description': '', 'spec': swarm_surveys[item.survey]} if item.survey is defined else omit }}
      loop: "{{ swarm_job_templates }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Declare the workflows of several jobs
      awx.awx.workflow_job_template:
        name: "{{ item.name }}"
        organization: "{{ swarm_organization }}"
        inventory: "{{ swarm_inventory }}"
        ask_limit_on_launch: true
        allow_simultaneous: false
        workflow_nodes: "{{ item.nodes }}"
      loop:
        - name: Swarm nightly
          nodes: "{{ swarm_workflow }}"
        - name: Swarm key rotation
          nodes: "{{ swarm_rotation_workflow }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Declare the workflows of one job
      awx.awx.workflow_job_template:
        name: "{{ item.name }}"
        organization: "{{ swarm_organization }}"
        inventory: "{{ swarm_inventory }}"
        ask_limit_on_launch: true
        allow_simultaneous: false
        workflow_nodes:
          - identifier: "{{ item.job }}"
            unified_job_template:
              name: "{{ item.job }}"
              type: job_template
              organization:
                name: "{{ swarm_organization }}"
            related:
              failure_nodes:
                - identifier: "{{ item.job }} failed"
          - identifier: "{{ item.job }} failed"
            unified_job_template:
              name: Swarm notify
              type: job_template
              organization:
                name: "{{ swarm_organization }}"
      loop: "{{ swarm_notifying_workflows | default([]) }}"
      loop_control:
        label: "{{ item.name }}"

    - name: Declare the schedules
      awx.awx.schedule:
        name: "{{ item.name }}"
        unified_job_template: "{{ item.of }}"
        rrule: "{{ item.rrule }}"
        enabled: "{{ item.enabled | default(omit) }}"
      loop: "{{ swarm_schedules }}"
      loop_control:
        label: "{{ item.name }}"
