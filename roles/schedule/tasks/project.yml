---
- name: Find the installed schedules
  ansible.builtin.import_tasks: installed.yml

- name: Take the inventory, the user and the environment from this run
  quorate.swarm.swarm_plan:
    operation: schedule
    phase: project
  register: __schedule_project
  run_once: true

- name: Install both jobs, and then try them
  vars:
    __schedule_inventory_fixed: "{{ __schedule_project.inventory }}"
    __schedule_user_fixed: "{{ __schedule_project.user }}"
    __schedule_program_fixed: "{{ __schedule_project.program }}"
    __schedule_directory_fixed: "{{ __schedule_project.directory }}"
    __schedule_environment_fixed: "{{ __schedule_project.environment }}"
  block:
    - name: Schedule the backup
      ansible.builtin.include_tasks: job.yml

    - name: Plan the verification
      quorate.swarm.swarm_plan:
        operation: schedule
        phase: verification
      register: __schedule_verification
      run_once: true

    - name: Schedule the verification
      ansible.builtin.include_tasks: job.yml
      vars:
        __schedule_name_fixed: "{{ __schedule_verification.name }}"
        __schedule_playbook_fixed: quorate.swarm.verify_backup
        __schedule_calendar_fixed: "{{ __schedule_verification.calendar }}"
        __schedule_cron_fixed: 0 2 * * * # the default, so that only the calendar counts
        __schedule_arguments_fixed: "{{ __schedule_verification.arguments }}"
      when: __schedule_verification.is_wanted

    - name: Plan the first runs
      quorate.swarm.swarm_plan:
        operation: schedule
        phase: first_runs
      register: __schedule_first
      run_once: true

    - name: Make the first backup and verify it, as the schedule will
      quorate.swarm.swarm_schedule_trial:
        method: "{{ __schedule_run.method }}"
        user: "{{ __schedule_run.user }}"
        directory: "{{ __schedule_run.directory }}"
        environment: "{{ __schedule_run.environment }}"
        environment_file: "{{ __schedule_run.environment_file }}"
        program: "{{ __schedule_run.program }}"
        inventory: "{{ __schedule_run.inventory }}"
        playbook: "{{ __schedule_run.playbook }}"
        command: "{{ __schedule_run.command }}"
      loop: "{{ __schedule_first.runs }}"
      loop_control:
        loop_var: __schedule_run
        label: "{{ __schedule_run.playbook }}"
        break_when: __schedule_ran is failed
      register: __schedule_ran

    - name: Report the setup
      quorate.swarm.swarm_plan:
        operation: schedule
        phase: project_report
      run_once: true
