---
# Lists the archives in the usual place of __swarm_searched and in swarm_copies. See stores/archives/archive_search.py.
- name: Note which archive is wanted
  ansible.builtin.set_fact:
    __swarm_wanted: "{{ __swarm_searched }}"

- name: Name the places that may have the archive
  quorate.swarm.swarm_plan:
    operation: list_backups
    phase: places
  register: __swarm_places
  ignore_errors: true # noqa ignore-errors -- the usual place needs no valid swarm_copies

- name: List the archives of each place
  quorate.swarm.swarm_archive_fetch:
    place: "{{ __swarm_place.place | default(omit) }}"
    timeout: 90 # restic retries a backend that is down for much longer
  loop: "{{ __swarm_places.places | default([]) }}"
  loop_control:
    loop_var: __swarm_place
    label: "{{ __swarm_place.label or __swarm_place.host }}"
  delegate_to: "{{ __swarm_place.host | default(inventory_hostname) }}"
  become: "{{ __swarm_place.become | default(omit) }}"
  register: __swarm_listed
  check_mode: false
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- the next plan names each place that was not read
