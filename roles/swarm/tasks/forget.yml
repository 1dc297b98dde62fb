---
# Removes what fetch.yml has brought to the host __swarm_brought_to, by default this one. When a task with run_once has
# failed, only one host of the play comes to "always": so it does that for another one.
- name: Remove the temporary copy of the archive
  ansible.builtin.file:
    path: "{{ __swarm_archive_here.folder }}"
    state: absent
  delegate_to: "{{ __swarm_brought_to | default(inventory_hostname) }}"
  when: (__swarm_archive_here | default({})).folder | default('') | length > 0
  check_mode: false
  changed_when: false
