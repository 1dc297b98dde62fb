---
# Copies the archive __swarm_copied from this host to each place of __swarm_copy_plan, and fails for none of them.
- name: Fetch the archive for each destination
  quorate.swarm.swarm_archive_fetch:
    archive: "{{ __swarm_copied }}"
    recipients: "{{ __swarm_destination.recipients }}"
    to: >-
      {{ 'localhost' if __swarm_destination.is_encrypted_by_controller
         else __swarm_destination.host or inventory_hostname }}
  loop: "{{ __swarm_copy_plan }}"
  loop_control:
    loop_var: __swarm_destination
    label: "{{ __swarm_destination.target }}"
  register: __swarm_copies_taken
  ignore_errors: true # noqa ignore-errors -- the calling role reports the result of each copy

- name: Copy the archive to its destinations, and verify it
  quorate.swarm.swarm_archive_copy:
    archive: "{{ __swarm_copy.path }}"
    checksum: >-
      {{ __swarm_copy.checksum if __swarm_copy['__swarm_destination'].recipients
         else __swarm_copied_checksum | default(__swarm_copy.checksum, true) }}
    remote_src: "{{ __swarm_copy.remote_src }}"
    place: "{{ __swarm_copy['__swarm_destination'].place }}"
    sheet_facts: "{{ __swarm_copied_sheet | default(omit) }}"
  loop: "{{ __swarm_copies_taken.results }}"
  loop_control:
    loop_var: __swarm_copy
    label: "{{ __swarm_copy['__swarm_destination'].target }}"
  delegate_to: "{{ __swarm_copy['__swarm_destination'].host or inventory_hostname }}"
  become: "{{ __swarm_copy['__swarm_destination'].become | default(omit) }}"
  throttle: 1 # several swarms may share a repository, which only one may create or prune at a time
  register: __swarm_copies_made
  ignore_errors: true # noqa ignore-errors -- likewise
  ignore_unreachable: true
  when: __swarm_copy.path is defined
