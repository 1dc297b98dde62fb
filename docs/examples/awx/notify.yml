---
# Runs after a job of the workflow has failed. The artifacts of earlier jobs are available as variables.
# Its template takes no limit: one that excludes localhost would skip this play, and the workflow would succeed.
- name: Report that a workflow failed
  hosts: localhost
  strategy: linear
  gather_facts: false
  vars:
    # As variables, because those of the inventory would override keywords.
    ansible_become: false
    ansible_connection: local
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    failures: >-
      {{ (quorate_health | default({})).failures | default([])
         + (quorate_backup | default({})).swarms | default([]) | rejectattr('good') | map(attribute='problem') | list
         + (quorate_verify_backup | default({})).archives | default([]) | rejectattr('good') | map(attribute='problem')
         | list
         + (quorate_verify_backup | default({})).data | default([]) | map(attribute='problem') | select | list
         + (quorate_rotate_unlock_key | default({})).swarms | default([]) | rejectattr('good')
         | map(attribute='problem') | list
         + (quorate_backup_data | default({})).copies | default([]) | rejectattr('good') | map(attribute='name')
         | map('regex_replace', '^', 'Recovery points were not copied to ') | list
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
            {{ [awx_workflow_job_name | default('Swarm'), 'workflow', awx_workflow_job_id | default(''), 'failed.']
            | select | join(' ') }}
            {{ failures | default(['See the output of the failed job.'], true) | join(' ') }}
        status_code: [200, 201, 202, 204]
      no_log: true # the address of a webhook is a secret

    # AWX counts a failed job as handled when it has a failure path. Only this job can fail the workflow.
    - name: Fail the workflow
      ansible.builtin.fail:
        msg: The notification was sent. This job fails so that AWX marks the workflow as failed.
