# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan the systemd timer or cron job that runs a playbook at fixed times."""

import dataclasses
import posixpath
import re
import shlex
import typing as t

from ....module_utils import say
from ....module_utils.encoding import OMIT_NONE
from ....module_utils.errors import Refused
from ...framework.planning.plan import Plan, Play
from ...framework.planning.planner import EACH_SWARM, Planner, Scope
from ...framework.settings.heartbeat_urls import TEST_ALERT
from ...swarm.nodes.wording import announcements
from .installed import InstalledSchedule, installed_schedules
from .invocation import Invocation
from .options import ScheduleOptions
from .project import SUMMARY, VERIFY_BACKUP, FirstRunsPlan, ProjectPlan, VerificationPlan, gaps_of
from .trial import BACKUP, BACKUP_DATA, ScheduleTrial

PLANNER = Planner(subject=EACH_SWARM)
#: Seconds of random delay for a timer that fires at most once an hour. A more frequent one would skip runs with it.
RANDOM_DELAY = 900
#: The least seconds that a data backup keeps for the steps before and after the work of the nodes.
_LEAST_MARGIN = 300
_TIME_LIMIT = "backup_data_time_limit"
_INPUTS = ("__schedule_paths", "__schedule_calendar", "__schedule_locks")

SERVICE = """\
# Written by quorate.swarm.schedule; changes are lost.
[Unit]
Description=Run {playbook} with {inventory}
Wants=network-online.target
After=network-online.target
{on_failure}
[Service]
Type=oneshot
User={user}
WorkingDirectory={directory}
{environment}ExecStart=/usr/bin/{command}
TimeoutStartSec={timeout}
"""
TIMER = """\
# Written by quorate.swarm.schedule; changes are lost.
[Unit]
Description=Run {playbook} at {description}

[Timer]
OnCalendar={calendar}
{random_delay}Persistent={persistent}

[Install]
WantedBy=timers.target
"""
_PLAIN = re.compile(r"[A-Za-z0-9@_./:=,+-]+")
#: The options that cron cannot honour.
_OF_SYSTEMD = ("environment_file", "random_delay", "on_failure")
#: The five time fields of a crontab. No systemd calendar expression has five words.
CRONTAB = re.compile(r"\s*([A-Za-z0-9*/,-]+\s+){4}[A-Za-z0-9*/,-]+\s*")


@dataclasses.dataclass(frozen=True)
class UnitFile:
    path: str
    text: str


@dataclasses.dataclass(frozen=True)
class CronJob:
    """The options of ansible.builtin.cron."""

    job: str
    minute: str
    hour: str
    day: str
    month: str
    weekday: str


@dataclasses.dataclass
class ScheduleStep:
    """What to install and remove on one host."""

    lock: str | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: the path of the lock file
    units: list[UnitFile] | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    job: CronJob | None = dataclasses.field(default=None, metadata=OMIT_NONE)
    removes: list[t.Literal["timer", "job"]] = dataclasses.field(default_factory=list)


@dataclasses.dataclass(kw_only=True)
class TrialPlan(Plan):
    steps: dict[str, ScheduleTrial] = dataclasses.field(default_factory=dict)
    #: By host, the inventory of the schedule that is replaced, if the new one has another.
    former_inventories: dict[str, str] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(kw_only=True)
class SchedulePlan(Plan):
    steps: dict[str, ScheduleStep] = dataclasses.field(default_factory=dict)
    verdicts: dict[str, str] = dataclasses.field(default_factory=dict)  #: by host, for when its step has succeeded
    run: ScheduleTrial | None = None  #: starts the installed command of the last host, if that is to be tried


@dataclasses.dataclass(frozen=True)
class _CommandResult:
    """The result of ansible.builtin.command, also for a program that is not installed."""

    rc: int | None = None
    stdout: str = ""
    stderr: str = ""
    msg: str = ""


@dataclasses.dataclass(frozen=True)
class _Stat:
    exists: bool


@dataclasses.dataclass(frozen=True)
class _StatResult:
    """The result of ansible.builtin.stat."""

    stat: _Stat


@dataclasses.dataclass(frozen=True)
class _Tried:
    """The result of swarm_schedule_trial."""

    playbook: str
    directory: str
    has_data_repository: bool = False
    omits_remote_copies: bool = False
    has_alerts: bool = True  #: like the next one, true if it is not known
    has_offsite: bool = True
    secondary: str = ""


@dataclasses.dataclass(frozen=True)
class _ControlHost:
    name: str
    has_systemd: bool
    has_cron: bool
    has_timer: bool
    has_inventory: bool
    calendar: _CommandResult  #: the result of `systemd-analyze calendar`
    locks: str  #: `FILE:COMMAND` of each installed schedule; a cron job follows `FILE:#Ansible: NAME`


@PLANNER.phase(required=_INPUTS)
def trial(play: Play) -> TrialPlan:
    """Validate the options, and describe the trial that each host must pass before anything is written."""
    result = TrialPlan()
    for host in _control_hosts(play):
        options = play.for_host(host.name).options_for(ScheduleOptions)
        if options.state == "absent":
            continue
        replaced = _replaced(options, host)
        if replaced and replaced.inventory != posixpath.normpath(options.inventory):
            result.former_inventories[host.name] = replaced.inventory
        if not options.trial:
            result.lines = ["The command was not tried, because schedule_trial is false"]
        result.steps[host.name] = _trial_of(options, host)
    return result


@PLANNER.phase(required=_INPUTS, optional=["__schedule_tried", "__schedule_former"])
def plan(play: Play) -> SchedulePlan:
    """Decide for each host whether to install a timer or a cron job, and what to remove."""
    result = SchedulePlan()
    for host in _control_hosts(play):
        options = play.for_host(host.name).options_for(ScheduleOptions)
        step = ScheduleStep()
        if options.state == "present":
            tried = play.outcome("tried", _Tried, host.name).read_as(_Tried)
            options = dataclasses.replace(options, playbook=tried.playbook, directory=tried.directory)
            if tried.omits_remote_copies:
                _require_archive_schedule(options, host)
            step, lines = _installation(options, host)
            result.run = _real_run(options, host) if options.trial else None
            former = play.outcome("former", _StatResult, host.name).value
            lines += _check_replaced(options, host, has_moved=bool(former and not former.stat.exists))
            if tried.has_data_repository:
                lines += _unused_repository(options, host)
            of_host = (say.prefixed(f"{host.name}: ", line) for line in lines)
            result.lines += announcements(of_host, is_check_mode=play.check)
            result.verdicts[host.name] = f"The schedule is installed on {host.name}: {lines[0]}."
        elif host.has_timer or _replaced(options, host):
            result.verdicts[host.name] = f"The schedule {options.name} was removed from {host.name}."
        else:
            result.verdicts[host.name] = f"{host.name} has no schedule {options.name}."
        if host.has_systemd and host.has_timer and step.units is None:
            step.removes.append("timer")
        if host.has_cron and step.job is None:
            step.removes.append("job")
        result.steps[host.name] = step
    return result


@PLANNER.phase(required=["__schedule_plan"], scope=Scope.HOST)
def host_report(play: Play) -> Plan:
    """Return the verdict that a host's schedule was installed or removed, once its tasks have succeeded."""
    (host,) = play.hosts
    return Plan(verdict=[] if play.check else [play.required("plan", SchedulePlan).verdicts[host]])


@PLANNER.phase(required=["__schedule_locks"])
def project(play: Play) -> ProjectPlan:
    """Take the options that are not given from this run, if the schedule is for the controller.

    A cron job is removed from the crontab of root or schedule_user if that has it, and otherwise from the caller's.
    """
    host = play.hosts[0]
    options = play.for_host(host).options_for(ScheduleOptions)
    installed = installed_schedules(play.outcome("locks", _CommandResult, host).read_as(_CommandResult).stdout)
    is_in_crontab = any((schedule.name, schedule.crontab) == (options.name, options.user) for schedule in installed)
    return ProjectPlan.of(options, None if options.state == "absent" and is_in_crontab else _caller(play))


def _caller(play: Play) -> Invocation | None:
    return Invocation.current() if list(play.hosts) == ["localhost"] else None


@PLANNER.phase(required=[*_INPUTS, "__schedule_plan"], optional=["__schedule_tried"])
def verification(play: Play) -> VerificationPlan:
    """Plan the verification beside the backup's job, which was just installed or removed."""
    host = next(_control_hosts(play))
    options = play.for_host(host.name).options_for(ScheduleOptions)
    if options.state == "absent":
        return VerificationPlan.of(options, (), by_cron=False, secondary="")
    tried = play.outcome("tried", _Tried, host.name).read_as(_Tried)
    installed = _schedules_of(VERIFY_BACKUP, options, host)
    by_cron = _validated_method(options, host) == "cron"
    planned = VerificationPlan.of(options, installed, by_cron=by_cron, secondary=tried.secondary)
    if not options.playbook:
        planned.backup_run = play.required("plan", SchedulePlan).run
        planned.gaps = gaps_of(has_alerts=tried.has_alerts, has_offsite=tried.has_offsite)
    return planned


@PLANNER.phase(required=["__schedule_plan", "__schedule_verification"])
def first_runs(play: Play) -> FirstRunsPlan:
    """Plan to run the installed jobs once. The backup sends a test alert."""
    planned = play.required("verification", VerificationPlan)
    backup = planned.backup_run
    if not backup or play.check:
        return FirstRunsPlan(runs=[])
    runs = [dataclasses.replace(backup, environment=[*backup.environment, f"{TEST_ALERT}=1"])]
    if planned.is_wanted and (run := play.required("plan", SchedulePlan).run):
        runs.append(run)
    return FirstRunsPlan(runs=runs)


@PLANNER.phase(required=["__schedule_verification", "__schedule_first"])
def project_report(play: Play) -> Plan:
    """Say what the first runs have proved, and what the setup lacks."""
    runs = play.required("first", FirstRunsPlan).runs
    proved = " and ".join(run.playbook.rpartition(".")[2] for run in runs)
    verdict = [f"The schedule works: its first run of {proved} has succeeded."] if runs else []
    return Plan(lines=play.required("verification", VerificationPlan).gaps, verdict=verdict)


def _trial_of(options: ScheduleOptions, host: _ControlHost) -> ScheduleTrial:
    return ScheduleTrial(
        method=_validated_method(options, host),
        user=options.user,
        directory=options.directory,
        program=options.program,
        inventory=options.inventory,
        playbook=options.playbook or _playbook_by_installed(options, host),
        arguments=list(map(str, options.arguments)),
        environment=_environment(options),
        environment_file=options.environment_file,
        enabled=options.trial,
    )


def _real_run(options: ScheduleOptions, host: _ControlHost) -> ScheduleTrial:
    """Describe a run of the installed command, with its locks and its time limit."""
    readable = dataclasses.replace(options, environment={**options.environment, **SUMMARY})
    command = ["timeout", str(options.timeout), *_command(options, host)]
    return dataclasses.replace(_trial_of(readable, host), arguments=[], command=command)


def _control_hosts(play: Play) -> t.Iterator[_ControlHost]:
    for name, paths in play.outcomes("paths", _StatResult).items():
        if paths.cause:
            raise Refused("plan the schedule", t"{name}: {paths.cause}", "Fix that host, or exclude it with --limit")
        systemd, cron, timer, inventory = (item.read_as(_StatResult).stat.exists for item in paths.items)
        calendar = play.outcome("calendar", _CommandResult, name).read_as(_CommandResult)
        locks = play.outcome("locks", _CommandResult, name).read_as(_CommandResult)
        yield _ControlHost(name, systemd, cron, timer, inventory, calendar, locks.stdout)


def _validated_method(options: ScheduleOptions, host: _ControlHost) -> t.Literal["systemd", "cron"]:
    """Choose systemd or cron for a host. Raises Refused if an option is invalid for it."""
    is_crontab = bool(CRONTAB.fullmatch(options.calendar))
    by_cron = options.method == "cron" or (options.method == "auto" and (is_crontab or not host.has_systemd))
    for cause, remedy in _option_problems(options, host, by_cron=by_cron):
        raise Refused(f"schedule {options.playbook or 'the backup'}", cause, remedy)
    return "cron" if by_cron else "systemd"


def _installation(options: ScheduleOptions, host: _ControlHost) -> tuple[ScheduleStep, list[str]]:
    """Return the step that installs the schedule, and the lines that announce it. Raises Refused."""
    playbook = options.playbook
    is_crontab = bool(CRONTAB.fullmatch(options.calendar))
    by_cron = _validated_method(options, host) == "cron"
    step = ScheduleStep(lock=_lock(options))
    command = _command(options, host)
    if by_cron:
        when = options.calendar if is_crontab else options.cron
        step.job = _job(options, command, when)
        runner = "cron"
        unused = ["cron" if is_crontab else "calendar", *_OF_SYSTEMD]
        lines = [f"cron will run {playbook} at {when}"]
    else:
        delay = _random_delay(options, host)
        step.units = _units(options, command, delay)
        found = re.search(r"Next elapse: (.*)", host.calendar.stdout)
        when = (found[1] if found else options.calendar) + (f", up to {delay} s later" if delay else "")
        runner = "the timer"
        unused = ["cron"]
        lines = [f"{options.name}.timer will run {playbook} next at {when}"]
    defaults = ScheduleOptions()
    ignored = [f"schedule_{name}" for name in unused if getattr(options, name) != getattr(defaults, name)]
    if ignored:
        lines.append(say.warning(f"{runner} will ignore {', '.join(ignored)}. Remove that, or change schedule_method"))
    return step, lines


def _unused_repository(options: ScheduleOptions, host: _ControlHost) -> list[str]:
    """Warn if no schedule will write to the data repository. The user's own playbook may do so."""
    if options.playbook == BACKUP_DATA or not options.playbook.startswith("quorate.swarm."):
        return []
    if _has_other_schedule(BACKUP_DATA, options, host):
        return []
    return [
        say.warning(
            t"swarm_data_repository is set, but {options.playbook} stores no volumes, and no schedule on this host "
            t"will store them for this inventory. To add one, repeat this command with "
            t"{say.options({'schedule_name': f'{options.name}-data', 'schedule_playbook': BACKUP_DATA})}"
        )
    ]


def _require_archive_schedule(options: ScheduleOptions, host: _ControlHost) -> None:
    """Raise Refused unless another schedule fills swarm_copies, which may be the only backup away from the controller."""
    if _has_other_schedule(BACKUP, options, host):
        return
    archives = say.options({"schedule_name": f"{options.name}-archives", "schedule_playbook": BACKUP})
    raise Refused(
        f"schedule {BACKUP_DATA}",
        "it copies nothing to swarm_copies, and no other schedule would fill that",
        t"To fill it, first repeat this command with {archives}. "
        t"To do without these copies, add {say.options({'schedule_playbook': BACKUP_DATA})}",
    )


def _playbook_by_installed(options: ScheduleOptions, host: _ControlHost) -> str:
    """Return the default playbook if the installed schedules decide it. Empty if the data repository does.

    A schedule that stores the data goes on doing so, and gets no second one beside it.
    """
    storing = list(_schedules_of(BACKUP_DATA, options, host))
    if any(schedule.name == options.name for schedule in storing):
        return BACKUP_DATA
    arguments = list(map(str, options.arguments))
    return BACKUP if any(schedule.covers(arguments) for schedule in storing) else ""


def _schedules_of(playbook: str, options: ScheduleOptions, host: _ControlHost) -> t.Iterator[InstalledSchedule]:
    """Yield the installed schedules that run a playbook with the same inventory."""
    for schedule in installed_schedules(host.locks):
        if schedule.playbook == playbook and schedule.inventory == posixpath.normpath(options.inventory):
            yield schedule


def _has_other_schedule(playbook: str, options: ScheduleOptions, host: _ControlHost) -> bool:
    """Whether a schedule that is not replaced runs a playbook with the same inventory."""
    return any(schedule.name != options.name for schedule in _schedules_of(playbook, options, host))


def _replaced(options: ScheduleOptions, host: _ControlHost) -> InstalledSchedule | None:
    """Return the installed schedule that the new one replaces."""
    namesakes = (schedule for schedule in installed_schedules(host.locks) if schedule.name == options.name)
    return next((schedule for schedule in namesakes if schedule.crontab in ("", options.user)), None)


def _check_replaced(options: ScheduleOptions, host: _ControlHost, *, has_moved: bool) -> t.Iterator[str]:
    """Warn if the schedule replaces one that does other work. Raises Refused if the replaced one has another, existing inventory."""
    schedule = _replaced(options, host)
    if not schedule:
        return
    remedy = "To have both, give each its own schedule_name"
    if schedule.inventory != posixpath.normpath(options.inventory) and not has_moved:
        cause = f"on {host.name}, {schedule.name} already runs {schedule.playbook} with {schedule.inventory}"
        remedy += ". To replace it, first repeat this command with " + say.options({"schedule_state": "absent"})
        raise Refused(f"schedule {options.playbook}", cause, remedy)
    has_same_arguments = schedule.arguments == list(map(str, options.arguments))
    if has_same_arguments and (schedule.playbook, options.playbook) == (BACKUP, BACKUP_DATA):
        if _has_other_schedule(BACKUP, options, host):
            return
        yield say.warning(
            t"{schedule.name} will store the swarm's state in its recovery points, and no longer in swarm_copies. "
            t"To have both, repeat this command with "
            t"{say.options({'schedule_name': f'{options.name}-archives', 'schedule_playbook': BACKUP})}"
        )
    elif not has_same_arguments or schedule.playbook != options.playbook:
        yield say.warning(f"{schedule.name} will no longer run {schedule.playbook} with its former arguments. {remedy}")


def _inventory_spellings(options: ScheduleOptions) -> tuple[str, str]:
    return _in_exec_start([options.inventory]), in_crontab([options.inventory])


def _random_delay(options: ScheduleOptions, host: _ControlHost) -> int:
    if options.random_delay is not None:
        return options.random_delay
    has_fixed_minute = re.search(r"Normalized form: .*:\d\d:\d\d( |$)", host.calendar.stdout, re.MULTILINE)
    return RANDOM_DELAY if has_fixed_minute else 0


def _option_problems(options: ScheduleOptions, host: _ControlHost, *, by_cron: bool) -> t.Iterator[tuple[str, str]]:
    """Yield the cause and remedy for each invalid option."""
    inventory = options.inventory
    if not re.fullmatch(r"[A-Za-z0-9_.-]+", options.name):
        yield f"{options.name} is not a valid unit name", "Set schedule_name to letters and dashes"
    if not inventory.startswith("/") or not host.has_inventory:
        remedy = "Set schedule_inventory to its absolute path"
        yield f"there is no inventory {inventory or '(it is not given)'} on {host.name}", remedy
    if options.playbook and not re.fullmatch(r"/.+|[a-z0-9_]+[.][a-z0-9_]+[.][a-z0-9_]+", options.playbook):
        cause = "it is neither the full name of a playbook, such as quorate.swarm.backup, nor an absolute path"
        yield cause, "Correct schedule_playbook"
    if not re.fullmatch(r"[a-z_][a-z0-9_.-]*[$]?", options.user):
        yield f"{options.user} is not a valid user name", "Correct schedule_user"
    for unit in options.on_failure:
        if not re.fullmatch(r"[A-Za-z0-9@%:_.-]+[.][a-z]+", unit):
            yield f"{unit} is not a valid unit name, such as notify@%n.service", "Correct schedule_on_failure"
    if any(re.search(r"swarm_heartbeat_(failure_)?url\W+https?:", str(argument)) for argument in options.arguments):
        yield (
            "all users could read the heartbeat's URL in schedule_arguments",
            "Pass it in a file that others cannot read, with -e @FILE in schedule_arguments",
        )
    if any(re.search(r"swarm_notify_urls\W+\w+://", str(argument)) for argument in options.arguments):
        yield (
            "all users could read the URLs of swarm_notify_urls in schedule_arguments",
            "Pass them in a file that others cannot read, with -e @FILE in schedule_arguments",
        )
    for word in (*_command(options, host), *_environment(options), options.directory, options.environment_file):
        if not word.isprintable():
            yield f"{word!r} contains a control character", "Remove line breaks and other control characters"
    for name, path in (("directory", options.directory), ("environment_file", options.environment_file)):
        if path and not path.startswith(("/", "-/")):  # to systemd, "-" makes a path optional
            yield f"{path} is a relative path", f"Set schedule_{name} to an absolute path on {host.name}"
    durations = {"timeout": options.timeout, "lock_timeout": options.lock_timeout, "random_delay": options.random_delay}
    for name, seconds in durations.items():
        if (seconds or 0) < 0:
            yield f"schedule_{name} is negative", "Set it to a number of seconds"
    if by_cron:
        if not host.has_cron:
            yield f"cron is not installed on {host.name}", "Install it, or choose a schedule_host on which systemd runs"
        if not CRONTAB.fullmatch(options.cron):
            yield f"{options.cron!r} is not a five-field cron expression", "Set schedule_cron to one, such as 0 2 * * *"
    elif not host.has_systemd:
        yield f"systemd does not run on {host.name}", "To use cron, add " + say.options({"schedule_method": "cron"})
    elif host.calendar.rc != 0:
        yield say.quoted((host.calendar.stderr or host.calendar.msg).strip()), "Correct schedule_calendar"


def _lock(options: ScheduleOptions) -> str:
    """Return the path of the private lock file. Anyone who can read the inventory could lock the inventory itself."""
    folder, name = posixpath.split(options.inventory)
    return posixpath.join(folder, f".{name}.{options.user}.lock")


def _locks_inventory(options: ScheduleOptions, host: _ControlHost) -> bool:
    """Whether the schedule also locks the inventory file. Where an installed schedule does so, runs must go on excluding each other."""
    if options.lock_inventory is not None:
        return options.lock_inventory
    return any(re.search(rf"--timeout \d+ {re.escape(path)} ", host.locks) for path in _inventory_spellings(options))


def _command(options: ScheduleOptions, host: _ControlHost) -> list[str]:
    """Return the scheduled command line. Processes that outlive ansible-playbook, such as ssh, do not inherit the lock."""
    flock = ["flock", "--close", "--timeout", str(options.lock_timeout)]
    locks = [*flock, _lock(options)]
    if _locks_inventory(options, host):
        locks += [*flock, options.inventory]
    return [
        *locks,
        options.program,
        "-i",
        options.inventory,
        *_time_limit(options),
        options.playbook,
        *map(str, options.arguments),
    ]


def _time_limit(options: ScheduleOptions) -> list[str]:
    """Return the arguments with which a data backup ends its dumps in time to store the recovery point.

    They precede the user's arguments, of which a file may set the variable too: the last value counts.
    """
    is_data_backup = options.playbook == BACKUP_DATA or options.playbook.endswith("/backup_data.yml")
    is_given = any(re.search(rf"{_TIME_LIMIT}[\"']?\s*[=:]", str(argument)) for argument in options.arguments)
    if not is_data_backup or is_given or options.timeout <= 0:
        return []
    margin = min(max(options.timeout // 8, _LEAST_MARGIN), options.timeout // 2)
    return ["-e", f"{_TIME_LIMIT}={options.timeout - margin}"]


def _environment(options: ScheduleOptions) -> list[str]:
    return [f"{name}={value}" for name, value in sorted(options.environment.items())]


def _units(options: ScheduleOptions, command: list[str], random_delay: int) -> list[UnitFile]:
    """Return the files of the service and the timer."""
    environment = [f"Environment={in_unit([variable])}\n" for variable in _environment(options)]
    if options.environment_file:
        environment.append(f"EnvironmentFile={options.environment_file.replace('%', '%%')}\n")
    service = SERVICE.format(
        playbook=options.playbook,
        inventory=in_unit([options.inventory]),
        on_failure="".join(f"OnFailure={unit}\n" for unit in options.on_failure),
        user=options.user,
        directory=options.directory.replace("%", "%%"),
        environment="".join(environment),
        command=_in_exec_start(command),
        timeout=options.timeout,
    )
    when = options.calendar
    timer = TIMER.format(
        playbook=options.playbook,
        description=in_unit([when]),
        calendar=when,
        random_delay=f"RandomizedDelaySec={random_delay}\n" if random_delay else "",
        persistent=str(options.persistent).lower(),
    )
    path = f"/etc/systemd/system/{options.name}"
    return [UnitFile(f"{path}.service", service), UnitFile(f"{path}.timer", timer)]


def _job(options: ScheduleOptions, command: list[str], when: str) -> CronJob:
    run = ["env", *_environment(options), "timeout", str(options.timeout), *command]
    job = f"{in_crontab(['cd', options.directory])} && {in_crontab(run)}"
    return CronJob(job, *when.split())


def _in_exec_start(words: t.Sequence[str]) -> str:
    return in_unit(words).replace("$", "$$")


def in_unit(words: t.Sequence[str]) -> str:
    """Quote arguments for a systemd unit file (systemd.exec(5)). In `ExecStart`, dollars have to be doubled as well."""
    written = []
    for word in words:
        # %% stands for itself; without quotes an empty word, or one with blanks, would be another one
        escaped = word.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%")
        written.append(escaped if _PLAIN.fullmatch(word) else f'"{escaped}"')
    return " ".join(written)


def in_crontab(words: t.Sequence[str]) -> str:
    """Quote arguments as a command in crontab(5)."""
    return shlex.join(words).replace("%", "\\%")
