---
# Installs or removes one timer or cron job.
- name: Check for systemd, cron, the timer and the inventory
  ansible.builtin.stat:
    path: "{{ __schedule_path }}"
    get_checksum: false
  loop:
    - /run/systemd/system
    - /usr/bin/crontab
    - /etc/systemd/system/{{ lookup('quorate.swarm.setting', 'schedule_name') }}.timer
    - "{{ lookup('quorate.swarm.setting', 'schedule_inventory') }}"
  loop_control:
    loop_var: __schedule_path
  register: __schedule_paths

- name: Validate the calendar expression
  ansible.builtin.command:
    argv: [systemd-analyze, calendar, "{{ lookup('quorate.swarm.setting', 'schedule_calendar') }}"]
  register: __schedule_calendar
  failed_when: false
  changed_when: false
  check_mode: false

- name: Find the installed schedules
  ansible.builtin.import_tasks: installed.yml

- name: Plan the trial
  quorate.swarm.swarm_plan:
    operation: schedule
    phase: trial
  register: __schedule_trials
  run_once: true

- name: Choose the command, and try it as the schedule would run it
  quorate.swarm.swarm_schedule_trial:
    enabled: "{{ __schedule_trials.steps[inventory_hostname].enabled }}"
    method: "{{ __schedule_trials.steps[inventory_hostname].method }}"
    user: "{{ __schedule_trials.steps[inventory_hostname].user }}"
    directory: "{{ __schedule_trials.steps[inventory_hostname].directory }}"
    environment: "{{ __schedule_trials.steps[inventory_hostname].environment }}"
    environment_file: "{{ __schedule_trials.steps[inventory_hostname].environment_file }}"
    program: "{{ __schedule_trials.steps[inventory_hostname].program }}"
    inventory: "{{ __schedule_trials.steps[inventory_hostname].inventory }}"
    playbook: "{{ __schedule_trials.steps[inventory_hostname].playbook }}"
    arguments: "{{ __schedule_trials.steps[inventory_hostname].arguments }}"
  register: __schedule_tried
  any_errors_fatal: true # the plan below is for all hosts
  when: inventory_hostname in __schedule_trials.steps

- name: Check whether the inventory of the replaced schedule still exists
  ansible.builtin.stat:
    path: "{{ __schedule_trials.former_inventories[inventory_hostname] }}"
    get_checksum: false
  register: __schedule_former
  when: inventory_hostname in __schedule_trials.former_inventories

- name: Plan the schedule
  quorate.swarm.swarm_plan:
    operation: schedule
  register: __schedule_plan
  run_once: true

- name: Install or remove the schedule
  vars:
    __schedule_step: "{{ __schedule_plan.steps[inventory_hostname] }}"
  block:
    - name: Create the lock file
      ansible.builtin.file:
        path: "{{ __schedule_step.lock }}"
        state: touch
        owner: "{{ lookup('quorate.swarm.setting', 'schedule_user') }}"
        mode: "0600"
        access_time: preserve
        modification_time: preserve
      when: __schedule_step.lock is defined

    - name: Write the units
      ansible.builtin.copy:
        content: "{{ __schedule_unit.text }}"
        dest: "{{ __schedule_unit.path }}"
        mode: "0644"
      loop: "{{ __schedule_step.units | default([]) }}"
      loop_control:
        loop_var: __schedule_unit
        label: "{{ __schedule_unit.path }}"
      register: __schedule_written

    - name: Start the timer
      ansible.builtin.systemd_service:
        name: "{{ lookup('quorate.swarm.setting', 'schedule_name') }}.timer"
        daemon_reload: "{{ __schedule_written is changed }}"
        enabled: true
        state: "{{ 'restarted' if __schedule_written is changed else 'started' }}"
      when: __schedule_step.units is defined and not (ansible_check_mode and __schedule_written is changed)

    - name: Write the cron job
      ansible.builtin.cron:
        name: "{{ lookup('quorate.swarm.setting', 'schedule_name') }}"
        user: "{{ lookup('quorate.swarm.setting', 'schedule_user') }}"
        job: "{{ __schedule_step.job.job }}"
        minute: "{{ __schedule_step.job.minute }}"
        hour: "{{ __schedule_step.job.hour }}"
        day: "{{ __schedule_step.job.day }}"
        month: "{{ __schedule_step.job.month }}"
        weekday: "{{ __schedule_step.job.weekday }}"
      when: __schedule_step.job is defined

    - name: Stop the timer
      ansible.builtin.systemd_service:
        name: "{{ lookup('quorate.swarm.setting', 'schedule_name') }}.timer"
        enabled: false
        state: stopped
      when: "'timer' in __schedule_step.removes"

    - name: Remove the units
      ansible.builtin.file:
        path: "/etc/systemd/system/{{ lookup('quorate.swarm.setting', 'schedule_name') }}.{{ __schedule_unit_type }}"
        state: absent
      loop: [timer, service]
      loop_control:
        loop_var: __schedule_unit_type
      when: "'timer' in __schedule_step.removes"

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
      changed_when: false
      when: "'timer' in __schedule_step.removes"

    - name: Remove the cron job
      ansible.builtin.cron:
        name: "{{ lookup('quorate.swarm.setting', 'schedule_name') }}"
        user: "{{ lookup('quorate.swarm.setting', 'schedule_user') }}"
        state: absent
      when: "'job' in __schedule_step.removes"

- name: Report the result
  quorate.swarm.swarm_plan:
    operation: schedule
    phase: host_report
