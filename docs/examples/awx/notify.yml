---
# Runs after a job of the workflow has failed. The artifacts of earlier jobs are available as variables.
- name: Report that a workflow failed
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    failures: >-
      {{ (quorate_health | default({})).failures | default([])
         + (quorate_backup | default({})).swarms | default([]) | rejectattr('good') | map(attribute='problem') | list
         + (quorate_verify_backup | default({})).archives | default([]) | rejectattr('good') | map(attribute='problem')
         | list
         + (quorate_backup_data | default({})).swarms | default([]) | rejectattr('complete')
         | map(attribute='cluster_id')
         | map('regex_replace', '^', 'No complete recovery point was stored for swarm ') | list }}
  tasks:
    - name: Post the message to the webhook
      ansible.builtin.uri:
        url: "{{ notify_url }}"
        method: POST
        body_format: json
        body:
          text: >-
            {{ ['Swarm workflow', awx_workflow_job_id | default(''), 'failed.'] | select | join(' ') }}
            {{ failures | default(['A job ended before it found anything out; see its output.'], true) | join(' ') }}
        status_code: [200, 201, 202, 204]
      no_log: true # the address of a webhook is a secret

    # AWX counts a failed job as handled when it has a failure path. Only this job can fail the workflow.
    - name: Fail the workflow
      ansible.builtin.fail:
        msg: The notification was sent. This job fails so that AWX marks the workflow as failed.
