---
argument_specs:
  main:
    short_description: Schedule backups with systemd or cron
    description:
      - Installs a systemd service and timer, or a cron job, that runs a playbook of this collection on the host of the
        play, one run at a time.
    options:
      schedule_state:
        description: Whether the schedule is installed. V(absent) removes both the timer and the cron job.
        type: str
        choices: [present, absent]
        default: present
      schedule_name:
        description: Name of the units, or of the cron job.
        type: str
        default: quorate-swarm-backup
      schedule_playbook:
        description:
          - Fully qualified name or absolute path of the playbook.
          - The default is C(quorate.swarm.backup_data) if the scheduled run has a C(swarm_data_repository), and no
            other schedule on the host stores its data. Otherwise it is C(quorate.swarm.backup).
        type: str
        default: ""
      schedule_inventory:
        description:
          - Absolute path of the inventory on the host that runs the schedule, for a single job.
          - Without it, the controller gets a backup and a verification that start Ansible as this run was started,
            with its inventory, user and environment. The trial then runs both once, and sends a test alert.
          - Playbooks scheduled for the same inventory and user run one at a time. They lock the file C(.NAME.USER.lock)
            next to the inventory, which only that user can open.
        type: path
        default: ""
      schedule_arguments:
        description:
          - Additional arguments for C(ansible-playbook), which all users can read. Pass secrets in a vault file, such
            as C(-e @/etc/quorate/backup.vault.yml).
        type: list
        elements: str
        default: []
      schedule_environment:
        description:
          - Environment variables, which all users can read. Examples are C(ANSIBLE_COLLECTIONS_PATH), and a C(PATH)
            that contains C(ansible-playbook).
        type: dict
        default: {}
      schedule_user:
        description:
          - User who runs the playbook. Needs read access to the inventory.
          - Without O(schedule_inventory), V(root) stands for you.
        type: str
        default: root
      schedule_calendar:
        description:
          - When to run, as a systemd calendar expression or five crontab fields. It is validated before anything is
            written.
          - Five crontab fields, such as V(0 2 * * *), install a cron job instead of a timer.
        type: str
        default: "*-*-* 02:00:00"
      schedule_verification_calendar:
        description: When to verify, without O(schedule_inventory). The default is on Sundays at 08:00.
        type: str
        default: ""
        version_added: 2.0.0
      schedule_on_failure:
        description: Units that systemd starts when a run has failed, such as V(notify@%n.service).
        type: list
        elements: str
        default: []
      schedule_method:
        description:
          - Whether to use a systemd timer or cron. V(auto) uses a timer, unless systemd is not running or
            O(schedule_calendar) has five crontab fields.
        type: str
        choices: [auto, systemd, cron]
        default: auto
      schedule_cron:
        description: When the cron job runs, unless O(schedule_calendar) has crontab fields. Give five crontab fields.
        type: str
        default: "0 2 * * *"
      schedule_program:
        description: The C(ansible-playbook) to run. Give an absolute path for one in a virtual environment.
        type: str
        default: ansible-playbook
      schedule_directory:
        description:
          - Working directory of the job, whose C(ansible.cfg) is read.
          - The default is the directory of the inventory. If you schedule a job for yourself from a directory above
            that, and use the C(ansible.cfg) there, the default is your current directory.
        type: path
        default: ""
      schedule_environment_file:
        description: File with environment variables, which may be secret (systemd only). It is read at each run.
        type: path
        default: ""
      schedule_random_delay:
        description:
          - Longest random delay of a run in seconds (systemd only). The delay keeps several controllers from all
            starting at once.
          - Defaults to 900, or to 0 for a timer that fires more than once an hour.
        type: int
      schedule_persistent:
        description: Start a missed run at boot (systemd only).
        type: bool
        default: true
      schedule_timeout:
        description:
          - Seconds after which a run is terminated and counts as failed.
          - A schedule of C(quorate.swarm.backup_data) derives C(backup_data_time_limit) from it, unless
            O(schedule_arguments) sets that.
        type: int
        default: 14400
      schedule_lock_timeout:
        description: Seconds to wait for another run with the same inventory.
        type: int
        default: 3600
      schedule_lock_inventory:
        description:
          - Also lock the inventory file, so that other users' runs cannot overlap with this schedule. A manual run can
            take the same lock with C(flock INVENTORY COMMAND). Anyone who can read the inventory can then block the
            schedule.
          - By default this is on only if a schedule on the host already locks this inventory.
        type: bool
      schedule_trial:
        description:
          - Check first that O(schedule_user) can load the playbook and its settings, and log in to its hosts.
          - The trial has the environment of the timer or cron job, and runs no task of the playbook. Turn it off if
            Ansible or the hosts are set up later.
        type: bool
        default: true
        version_added: 1.1.0
