---
# The first tasks of every role that has a playbook.

# These are the planners' optional inputs. Ansible cannot undefine a variable, so they get the value NO_ANSWER.
- name: Forget the results of earlier roles # noqa var-naming[no-role-prefix]
  ansible.builtin.set_fact:
    __swarm_delegates: []
    __backup_data_measured: &none {unreachable: true}
    __health_again: *none
    __health_diagnosis: *none
    __health_key: *none
    __health_remedy: *none
    __health_repositories: *none
    __history_other_taken: *none
    __maintain_backup_result: *none
    __maintain_begun: *none
    __maintain_checked: *none
    __maintain_containers: *none
    __maintain_ended: *none
    __maintain_given_up: *none
    __maintain_mounted: *none
    __maintain_prepared: *none
    __maintain_rehearsal: *none
    __maintain_rehearsed: *none
    __repair_diagnosis: *none
    __repair_of_workers: *none
    __restore_compare: *none
    __restore_identified: *none
    __restore_local: *none
    __restore_plan: *none
    __restore_points: *none
    __restore_source: *none
    __restore_point: *none
    __restore_store: *none
    __schedule_former: *none
    __schedule_tried: *none
    __swarm_applications: *none
    __swarm_archive_taken: *none
    __swarm_data_checked: *none
    __swarm_data_outcome: *none
    __swarm_hosts: *none
    __swarm_in_point: *none
    __swarm_joined: *none
    __swarm_late_outcome: *none
    __swarm_listed: *none
    __swarm_now_running: *none
    __swarm_places: *none
    __swarm_reconnected: *none
    __swarm_released: *none
    __swarm_replaced: *none
    __swarm_returning: *none
    __swarm_surveyed: *none
    __swarm_way_back: *none
    __swarm_archive_here: *none
    __swarm_copies_made: *none
    __swarm_copies_taken: *none
  register: __swarm_reset
  run_once: true
  when: &outermost "'quorate.swarm.' not in ansible_parent_role_names | default([]) | join(' ')"

- name: Refuse a condition that skips the first host
  ansible.builtin.fail:
    msg: >-
      Could not run the role {{ ansible_role_name }}: its 'when' skips the first host of the play, on which Ansible runs
      the steps for all hosts. Select the hosts with 'hosts' instead, or put 'when' on an include_role.
  when:
    - __swarm_reset is skipped
    - *outermost
  # One host skips this for all. Ansible renders this keyword in its main process, which loads the planners.
  run_once: "{{ lookup('quorate.swarm.load_planners') and __swarm_reset is not skipped }}"
  any_errors_fatal: true # the first host must not go on alone

- name: Check the role's keywords and options
  quorate.swarm.swarm_entry:
  register: __swarm_entry
  ignore_errors: false # a refusal ends the role, whatever the play says

- name: Refuse removed variables
  quorate.swarm.swarm_entry:
    check: removed_variables
  register: __swarm_removed
  run_once: true
  when: *outermost # which checks for the roles that it includes, so that none refuses halfway
  ignore_errors: false
