---
- name: Save the mirror
  block:
    - name: Read the store
      ansible.builtin.import_tasks: read_store.yml

    - name: Merge the store into the mirror
      quorate.swarm.swarm_escrow_mirror:
        step: load
        cluster_id: "{{ unlock_key_escrow_cluster_id }}"
        held: "{{ unlock_key_escrow_entries }}"
      register: __unlock_key_escrow_wanted
      no_log: true

    - name: Write each new or changed entry
      ansible.builtin.include_tasks: write_store.yml
      vars:
        __unlock_key_escrow_written: "{{ __unlock_key_escrow_wanted.unsaved[__unlock_key_escrow_index] }}"
      loop: "{{ range(__unlock_key_escrow_wanted.unsaved | length) | list }}" # Ansible prints the items of a loop
      loop_control:
        loop_var: __unlock_key_escrow_index

    - name: Record that the store is up to date
      quorate.swarm.swarm_escrow_mirror:
        step: save
        cluster_id: "{{ unlock_key_escrow_cluster_id }}"
  rescue:
    - name: Record the error for the tasks that need the keys
      quorate.swarm.swarm_escrow_mirror:
        step: save
        cluster_id: "{{ unlock_key_escrow_cluster_id }}"
        problem: >-
          {{ 'a task with no_log failed' if ansible_failed_task.no_log | default(false)
             else ansible_failed_result.msg | default('a task failed, see above', true) }}
      no_log: true
  always:
    - name: Forget the keys
      ansible.builtin.import_tasks: forget.yml
