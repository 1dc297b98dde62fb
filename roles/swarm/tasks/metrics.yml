---
# For all operations: writes the files of __swarm_metrics_places (plugin_utils/stores/metrics/metrics_places.py).
- name: Write the metrics
  quorate.swarm.swarm_metrics:
    directory: "{{ __swarm_metrics_place.directory }}"
    files: "{{ __swarm_metrics_place.files }}"
  loop: "{{ __swarm_metrics_places }}"
  loop_control:
    loop_var: __swarm_metrics_place
    label: "{{ __swarm_metrics_place.directory }}"
  delegate_to: "{{ __swarm_metrics_place.host }}"
  run_once: true
