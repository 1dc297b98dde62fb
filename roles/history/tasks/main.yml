---
- name: Check the play and the options
  ansible.builtin.import_tasks: ../../swarm/tasks/enter.yml

- name: Read the state of every manager
  quorate.swarm.swarm_info:
    gather: [nodes, identity]
  register: __history_info
  ignore_unreachable: true
  ignore_errors: true # noqa ignore-errors -- one manager of each swarm is enough

- name: Choose a manager of each swarm, or one for the archive
  quorate.swarm.swarm_plan:
    operation: history
  register: __history_plan
  run_once: true

- name: Read the raft log on the chosen hosts
  when: inventory_hostname in __history_plan.steps
  block:
    - name: Fetch the archive to compare with
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: fetch
        rolespec_validate: false
      vars:
        __swarm_fetched: "{{ lookup('quorate.swarm.setting', 'history_compared_with') }}"
        __swarm_fetched_for: "{{ __history_plan.swarms[inventory_hostname] }}"
      when: lookup('quorate.swarm.setting', 'history_compared_with') | length > 0

    - name: Record the path of that archive
      ansible.builtin.set_fact:
        __history_other: "{{ __swarm_archive_here }}"
        __history_other_taken: "{{ __swarm_archive_taken }}"
      when: lookup('quorate.swarm.setting', 'history_compared_with') | length > 0

    - name: Fetch the archive to read
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: fetch
        rolespec_validate: false
      vars:
        __swarm_fetched_for: "{{ __history_plan.swarms[inventory_hostname] }}"
      when: lookup('quorate.swarm.setting', 'swarm_archive') | length > 0

    - name: Read the history
      quorate.swarm.swarm_history:
        archive: >-
          {{ __swarm_archive_here.path if lookup('quorate.swarm.setting', 'swarm_archive') | length > 0 else omit }}
        compared_with: >-
          {{ __history_other.path if lookup('quorate.swarm.setting', 'history_compared_with') | length > 0 else omit }}
        objects: "{{ lookup('quorate.swarm.setting', 'history_objects') }}"
        since: "{{ lookup('quorate.swarm.setting', 'history_since') }}"
        show_fields: "{{ lookup('quorate.swarm.setting', 'history_show_fields') }}"
        newest: "{{ lookup('quorate.swarm.setting', 'history_newest') }}"
        undo: true
        escrow_cluster_id: "{{ __history_plan.steps[inventory_hostname] }}"
      register: __history_log
      ignore_unreachable: true
      ignore_errors: true # noqa ignore-errors -- reported at the end, with the other swarms
  always:
    - name: Remove the temporary copy of the archive
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: forget
      when: lookup('quorate.swarm.setting', 'swarm_archive') | length > 0

    - name: Remove the temporary copy of the compared archive
      ansible.builtin.include_role:
        name: quorate.swarm.swarm
        tasks_from: forget
      vars:
        __swarm_archive_here: "{{ __history_other }}"
      when: __history_other is defined

- name: Report the history
  quorate.swarm.swarm_plan:
    operation: history
    phase: report
  register: __history_report
  run_once: true

- name: Write the history to its file
  ansible.builtin.copy:
    content: "{{ __history_report.files[__history_path] }}"
    dest: "{{ __history_path }}"
    mode: "0600"
  loop: "{{ __history_report.files | list }}"
  loop_control:
    loop_var: __history_path
  delegate_to: localhost
  vars:
    ansible_become: false
  run_once: true
