---
# Ends an operation with the check of the applications. It takes the variables of check.yml.
- name: Check the applications
  ansible.builtin.import_tasks: applications/check.yml

- name: Fail if the applications do not work as they should
  ansible.builtin.fail:
    msg: "{{ __swarm_applications.failures | join('\n') }}"
  run_once: true
  when: __swarm_applications.failures | default([]) | length > 0
