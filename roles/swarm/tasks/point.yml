---
# For create.yml: finds the state at bring_back_at in the log, an archive or a recovery point, and looks for its data.
- name: Look for the point in the log
  quorate.swarm.swarm_bring_back:
    <<: &survey
      step: survey
      objects: "{{ __swarm_creation.objects }}"
      allow_other_swarm: "{{ __swarm_creation.allow_other_swarm }}"
      escrow_cluster_id: "{{ __swarm_chosen.keys_of }}"
      archive_name: "{{ __swarm_archive_taken.name | default(omit) }}"
    at: "{{ __swarm_chosen.at }}"
    archive: "{{ __swarm_archive_here.path if __swarm_chosen.has_archive else omit }}"
  register: __swarm_surveyed
  check_mode: true
  ignore_errors: true # noqa ignore-errors -- a recovery point may reach further back
  when:
    - inventory_hostname == __swarm_chosen.host
    - not __swarm_chosen.names_point

- name: Choose the recovery point
  quorate.swarm.swarm_plan:
    operation: bring_back
    phase: locate
  register: __swarm_needed
  run_once: true

- name: Read that recovery point
  quorate.swarm.swarm_recovery_point:
    step: read
    point: "{{ __swarm_needed.point }}"
    with_archive: "{{ __swarm_needed.with_archive }}"
    with_retired: true
    requested: "{{ __swarm_needed.requested }}"
    cluster_ids: ["{{ __swarm_chosen.cluster_id }}"]
  register: __swarm_point
  run_once: true
  failed_when: false # the plan decides whether the run can do without it
  when: __swarm_needed.point | length > 0

- name: Take the state from the recovery point
  when:
    - inventory_hostname == __swarm_chosen.host
    - __swarm_point.archive | default('') | length > 0
  block:
    - name: Fetch its archive to the manager
      ansible.builtin.include_tasks: fetch.yml
      vars:
        __swarm_fetched_for: ["{{ __swarm_chosen.cluster_id }}"]
        __swarm_fetched_point: "{{ __swarm_point.archive }}"

    - name: Look for the objects in that archive
      quorate.swarm.swarm_bring_back:
        <<: *survey
        at: latest
        archive: "{{ __swarm_archive_here.path }}"
      register: __swarm_in_point
      check_mode: true
      ignore_errors: true # noqa ignore-errors -- the plan fails for all hosts

- name: Look for the data on every host
  quorate.swarm.swarm_storage_info:
    paths: "{{ __swarm_paths }}"
  vars:
    __swarm_paths: >-
      {{ hostvars[__swarm_chosen.host].__swarm_in_point.bind_paths
         | default(hostvars[__swarm_chosen.host].__swarm_surveyed.bind_paths) | default([]) }}
  register: __swarm_stored
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- nothing is restored on such a host
  when: __swarm_paths | length > 0

- name: Decide which data has to be restored
  quorate.swarm.swarm_plan:
    operation: bring_back
    phase: plan_return
  register: __swarm_way_back
  run_once: true
