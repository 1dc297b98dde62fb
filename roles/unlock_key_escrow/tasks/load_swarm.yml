---
- name: Load the store
  block:
    - name: Read the store
      ansible.builtin.import_tasks: read_store.yml

    - name: Merge the store into the mirror
      quorate.swarm.swarm_escrow_mirror:
        step: load
        cluster_id: "{{ unlock_key_escrow_cluster_id }}"
        held: "{{ unlock_key_escrow_entries }}"
      no_log: true
  rescue:
    - name: Record the error for the tasks that need the keys
      quorate.swarm.swarm_escrow_mirror:
        step: load
        cluster_id: "{{ unlock_key_escrow_cluster_id }}"
        problem: >-
          {{ 'a task with no_log failed' if ansible_failed_task.no_log | default(false)
             else ansible_failed_result.msg | default('a task failed, see above', true) }}
      no_log: true
  always:
    - name: Forget the keys
      ansible.builtin.import_tasks: forget.yml
