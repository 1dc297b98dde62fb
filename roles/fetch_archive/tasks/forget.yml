---
- name: Remove the temporary copy of the archive
  ansible.builtin.include_role:
    name: quorate.swarm.swarm
    tasks_from: forget
  vars:
    __swarm_archive_here: "{{ __fetch_archive_here | default({}) }}"
