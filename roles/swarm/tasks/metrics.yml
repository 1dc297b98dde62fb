---
# For all operations: writes __swarm_metrics_files, each with its file name and text, where the site wants them.
- name: Write the metrics
  quorate.swarm.swarm_metrics:
    directory: "{{ lookup('quorate.swarm.setting', 'swarm_metrics_directory') }}"
    files: "{{ __swarm_metrics_files }}"
  delegate_to: "{{ lookup('quorate.swarm.setting', 'swarm_metrics_host') }}"
  run_once: true
  when: lookup('quorate.swarm.setting', 'swarm_metrics_directory') | length > 0
