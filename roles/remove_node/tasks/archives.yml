---
# plugin_utils/operations/remove_node/archive_handover.py plans and reports these steps.
- name: Move the archives of a former manager
  when:
    - inventory_hostname == __remove_node_plan.handover.host
    - __remove_node_plan.handover.moves | length > 0
    - not ansible_check_mode
  block:
    - name: Fetch the archives of the former manager
      quorate.swarm.swarm_archive_fetch:
        archive: "{{ __remove_node_move.path }}"
        to: localhost
      loop: "{{ __remove_node_plan.handover.moves }}"
      loop_control:
        loop_var: __remove_node_move
        label: "{{ __remove_node_move.path }}"
      register: __remove_node_taken
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- the report names each archive that stays

    - name: Store them on a manager, and verify them
      quorate.swarm.swarm_archive_copy:
        archive: "{{ __remove_node_file['__remove_node_move'].existing or __remove_node_file.path }}"
        remote_src: "{{ __remove_node_file['__remove_node_move'].existing | length > 0 }}"
        checksum: "{{ __remove_node_file.checksum }}"
        directory: "{{ __remove_node_file['__remove_node_move'].directory }}"
        encrypt: false # like that manager's own archives
      loop: "{{ __remove_node_taken.results }}"
      loop_control:
        loop_var: __remove_node_file
        label: "{{ __remove_node_file['__remove_node_move'].path }}"
      delegate_to: "{{ __remove_node_file['__remove_node_move'].keeper | default(inventory_hostname) }}"
      register: __remove_node_given
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when: __remove_node_file.checksum is defined

    - name: Delete the archives that a manager has verified
      ansible.builtin.file:
        path: "{{ __remove_node_copy['__remove_node_file']['__remove_node_move'].path }}"
        state: absent
      loop: "{{ __remove_node_given.results }}"
      loop_control:
        loop_var: __remove_node_copy
        label: "{{ __remove_node_copy['__remove_node_file']['__remove_node_move'].path }}"
      register: __remove_node_deleted
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- likewise
      when:
        - __remove_node_copy.checksum is defined
        - __remove_node_copy.checksum == __remove_node_copy['__remove_node_file'].checksum
