---
- name: Gather swarm facts from every host
  quorate.swarm.swarm_info:
    gather: >-
      {{ ['nodes', 'disk', 'addresses', 'start', 'errors', 'ports', 'clock', 'applications', 'overlay']
         + (['tasks'] if lookup('quorate.swarm.setting', 'health_managers_drained') | bool else [])
         + __health_subsets.subsets | default([]) }}
    archive_directory: "{{ lookup('quorate.swarm.setting', 'swarm_backup_directory') }}"
    settle_timeout: "{{ [30, lookup('quorate.swarm.setting', 'health_ask_timeout') | int // 2] | min }}"
  vars:
    __swarm_answer_timeout: "{{ lookup('quorate.swarm.setting', 'health_ask_timeout') }}"
  register: __health_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- a host that cannot answer is reported with its swarm

- name: Check whether the managers agree
  quorate.swarm.swarm_plan:
    operation: health
  register: __health_plan
  run_once: true

- name: Run the follow-up queries
  ansible.builtin.include_tasks: more.yml
  when: __health_plan.more
  run_once: "{{ not __health_plan.more | default(false) }}" # skip once, not once per host of a large inventory

- name: List the archives
  quorate.swarm.swarm_backup_info:
    level: "{{ lookup('quorate.swarm.setting', 'health_backup_level') }}"
  delegate_to: "{{ lookup('quorate.swarm.setting', 'health_archives_on') or inventory_hostname }}"
  become: "{{ lookup('quorate.swarm.setting', 'health_archives_on') != 'localhost' }}"
  register: __health_archives
  ignore_unreachable: true
  failed_when: false # a manager may have no archives; a swarm without any is a finding
  when: inventory_hostname in __health_plan.archives

- name: Run the health checks
  quorate.swarm.swarm_plan:
    operation: health
    phase: judge
  register: health_result
  run_once: true
