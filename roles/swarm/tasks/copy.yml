---
# Copies the archive swarm_copied from this host to each place of swarm_copy_plan, and fails for none of them.
- name: Fetch the archive for each destination
  quorate.swarm.swarm_archive_fetch:
    archive: "{{ swarm_copied }}"
    recipients: "{{ item.recipients }}"
    to: "{{ item.host or inventory_hostname }}"
  loop: "{{ swarm_copy_plan }}"
  loop_control: &label
    label: "{{ item.target }}"
  register: swarm_copies_taken
  ignore_errors: true # noqa ignore-errors -- the calling role reports the result of each copy

- name: Store and verify each copy, and apply retention
  quorate.swarm.swarm_archive_copy:
    archive: "{{ item.path }}"
    checksum: "{{ item.checksum if item.item.recipients else __swarm_copied_checksum | default(item.checksum, true) }}"
    remote_src: "{{ item.remote_src }}"
    place: "{{ item.item.place }}"
    sheet_facts: "{{ __swarm_copied_sheet | default(omit) }}"
  loop: "{{ swarm_copies_taken.results }}"
  loop_control:
    label: "{{ item.item.target }}"
  delegate_to: "{{ item.item.host or inventory_hostname }}"
  become: "{{ item.item.become | default(omit) }}"
  throttle: 1 # several swarms may share a repository, which only one may create or prune at a time
  register: swarm_copies_made
  ignore_errors: true # noqa ignore-errors -- likewise
  ignore_unreachable: true
  when: item.path is defined
