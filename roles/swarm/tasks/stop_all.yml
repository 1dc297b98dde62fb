---
# Follows a task with any_errors_fatal. ansible-core 2.16 ignores that keyword if the failed host has an always section
# ahead of it, as in the playbooks of this collection.
#   __swarm_needed_hosts  the hosts without which no other may go on
- name: Stop all hosts if one has failed
  ansible.builtin.fail:
    msg: "The run has stopped at the error on {{ __swarm_failed_hosts | join(', ') }}, see above."
  vars:
    __swarm_failed_hosts: "{{ __swarm_needed_hosts | reject('in', ansible_play_hosts) | list }}"
  run_once: true
  when: __swarm_failed_hosts | length > 0
