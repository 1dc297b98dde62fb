---
- name: Warn that this role is deprecated
  ansible.builtin.debug:
    msg: "{{ lookup('quorate.swarm.deprecated', 'The role quorate.swarm.metrics', use='swarm_metrics_directory') }}"
  run_once: true

- name: Write the metrics
  quorate.swarm.swarm_metrics:
    directory: "{{ metrics_directory }}"
    files: "{{ metrics_result | quorate.swarm.prometheus_metrics(metrics_kind) }}"
  delegate_to: "{{ metrics_host }}"
  vars:
    ansible_become: >-
      {{ metrics_host != 'localhost' and hostvars[metrics_host].ansible_become | default(true) | bool }}
  when: not ansible_check_mode # a backup has no result in check mode
