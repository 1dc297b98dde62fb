# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trial of a schedule: what it runs, and whether its output shows that the schedule can run."""

import dataclasses
import json
import re
import typing as t

from ....module_utils import say
from ....module_utils.errors import Refused, SwarmError
from ....module_utils.listing import abridged
from ....module_utils.results.schedule_trial import ScheduleTrialResult, TrialRun
from ...framework.output.excerpt import excerpt
from ...framework.settings.specs import ROLES
from .preflight import PreflightFindings

BACKUP = "quorate.swarm.backup"
BACKUP_DATA = "quorate.swarm.backup_data"
PREFLIGHT = "quorate.swarm.internal.preflight"
_PLAYBOOKS = ROLES.parent / "playbooks"
#: How a playbook of this collection chooses its hosts. Workers that only an option adds are not tried.
_HOSTS = re.compile(
    r"play_hosts', '(?P<role>\w+)'(?P<workers>, workers=true)?(, workers=.+ bool)?"
    r"(, named_by='(?P<named_by>\w+)')?(, default='(?P<default>\w+)')?\)"
)
#: A message of Ansible, which ends before the excerpt of a file.
_MESSAGE = re.compile(r"^(?:\[ERROR\]:|fatal:) .*(?:\n(?!\[|Origin:).+)*", re.MULTILINE)
#: The line of the summary callback after which the verdict follows.
_ENDING = re.compile(r"^\[\d+:\d\d\] (?:Finished|Failed)\..*$", re.MULTILINE)
_REMEDIES = {
    "failed to execute": "Set schedule_program to the absolute path of an ansible-playbook that this user can run",
    "needs ansible-core": "Set schedule_program to the absolute path of that ansible-playbook",
    "playbook: .* could not be found": "Correct schedule_playbook, or install the collection for this user, or set "
    "ANSIBLE_COLLECTIONS_PATH in schedule_environment",
    "vault|decrypt": "Add --vault-password-file, with a file that this user can read, to schedule_arguments",
    "No inventory was parsed": "Check as this user that ansible-inventory can read schedule_inventory",
    "": "Correct the inventory, schedule_arguments or schedule_environment",
}
#: Characters; enough for all removed variables of a role with their replacements.
_LONGEST_PROBLEM = 2500
_LOGIN_REMEDY = "This user needs the host keys, an SSH key that works without an agent, and sudo without a prompt"


@dataclasses.dataclass(frozen=True)
class ScheduleTrial:
    """The options of swarm_schedule_trial."""

    method: str
    user: str
    directory: str  #: empty until the action plugin has chosen the default
    program: str
    inventory: str
    playbook: str  #: likewise
    arguments: list[str] = dataclasses.field(default_factory=list)
    environment: list[str] = dataclasses.field(default_factory=list)
    environment_file: str = ""
    enabled: bool = True
    command: list[str] = dataclasses.field(default_factory=list)  #: that of the installed schedule, to run it for real

    @property
    def role(self) -> str:
        """The role that the scheduled playbook runs.

        Empty for the user's own playbook, whose hosts and variables are not known.
        """
        return self._hosts["role"]

    @property
    def _hosts(self) -> dict[str, str]:
        path = _PLAYBOOKS / f"{self.playbook.rpartition('.')[2]}.yml"
        is_ours = self.playbook.startswith("quorate.swarm.") and path.exists()
        found = _HOSTS.search(path.read_text(encoding="utf-8")) if is_ours else None
        return found.groupdict("") if found else dict.fromkeys(_HOSTS.groupindex, "")

    def preflight_arguments(self, compared: t.Iterable[str], directories: t.Iterable[str] = ()) -> list[str]:
        """Return the arguments that start the preflight. `directories` may have group_vars that are meant for the schedule."""
        request = {**self._hosts, "workers": bool(self._hosts["workers"]), "compared": list(compared)}
        request["directories"] = list(directories)
        return ["-e", json.dumps({"__preflight": request}), PREFLIGHT]

    def judge(
        self, result: ScheduleTrialResult, given: t.Mapping[str, str], exact_remedy: str = "", caller: str = ""
    ) -> list[str]:
        """Return the report of a successful trial. Raises Refused if the trial shows that the schedule cannot run.

        Args:
            result: What the commands have printed.
            given: The fingerprints of the settings that the scheduling run was given with -e.
            exact_remedy: The arguments that make the schedule run Ansible as the scheduling run does, if it differs.
            caller: The user of the scheduling run, if that is on the same host.
        """
        run = result.preflight or result.loading
        if run.rc != 0:
            error = _error_of(run)
            # An encrypted file of variables ends as "No inventory was parsed". Only a warning names the cause.
            signs = " ".join([error, *re.findall(r"no\s+vault\s+secrets", run.output)])
            remedy = next(text for pattern, text in _REMEDIES.items() if re.search(pattern, signs, re.IGNORECASE))
            raise self._refusal(say.quoted(error), remedy, exact_remedy)
        hosts = sorted(PreflightFindings.in_output(run.output), key=lambda findings: findings.host)
        if not hosts:
            remedy = "Set schedule_program to ansible-playbook, or to a script that passes on its arguments and output"
            raise self._refusal(f"{self.program} printed no result", remedy)
        self._require_settings(hosts, given)
        if not self.role:
            return [f"{self.user} can load {self.playbook} and the inventory. Logins and settings were not checked"]
        lost = [
            say.text(t"cannot log in to {findings.host}: {say.quoted(excerpt(findings.login_error))}")
            for findings in hosts
            if findings.login_error
        ]
        if len(lost) == len(hosts):
            raise self._refusal(say.text(t"it {lost[0]}"), _LOGIN_REMEDY, exact_remedy)
        reached = abridged([findings.host for findings in hosts if not findings.login_error])
        return [
            f"{self.user} can load {self.playbook} and its settings, and log in to {reached}",
            *(say.warning(t"{self.user} {line}") for line in lost),
            *sorted({f"for {self.user}, {note}" for findings in hosts for note in findings.notes}),
            *self._other_home(hosts, caller),
            *(
                say.warning(
                    f"for {self.user}, swarm_escrow_file is {path}, which does not exist. If you have an escrow, give its absolute path"
                )
                for path in sorted({findings.missing_escrow for findings in hosts} - {""})
            ),
        ]

    def judge_run(self, run: TrialRun) -> list[str]:
        """Return the verdict of a real run. Raises SwarmError, with the verdict as the detail `lines`, if it has failed."""
        output = _without_colours(run.output)
        ending = _ENDING.split(output, maxsplit=1)[1:] or [_error_of(run)]
        lines = [line.rstrip() for line in ending[0].splitlines() if line.strip()]
        if run.rc != 0:
            cause = "its first run has failed, as shown above"
            remedy = "The schedule is installed. Correct the cause, and repeat this command"
            raise SwarmError(f"prove the schedule of {self.playbook}", cause, remedy, lines=lines)
        return lines

    def _other_home(self, hosts: list[PreflightFindings], caller: str) -> t.Iterator[str]:
        """Warn if the schedule stores its backups where the caller's runs do not look.

        Raises Refused for root, which is only the default, whereas another user was chosen on purpose.
        """
        names = sorted({name for findings in hosts for name in findings.in_home})
        if not names or caller in ("", self.user):
            return
        cause = (
            f"the ~ in {' and '.join(names)} is another directory for {self.user} than for you, so your own runs and "
            "restores will not see the schedule's backups"
        )
        remedy = say.text(t"Use an absolute path, or add {say.options({'schedule_user': caller})}")
        if self.user == "root":
            raise self._refusal(cause, remedy)
        yield say.warning(t"{cause}. {remedy}")

    def _require_settings(self, hosts: list[PreflightFindings], given: t.Mapping[str, str]) -> None:
        compared = [findings for findings in hosts if findings.fingerprints]
        missing = []
        for name, fingerprint in given.items():
            matches = (name in host.overridden or host.fingerprints.get(name) == fingerprint for host in compared)
            if not any(matches):
                missing.append(name)
        if compared and missing:
            cause = f"it does not get the value of {', '.join(missing)} that this run was given with -e"
            raise self._refusal(cause, f"Set that value in {self.inventory}, or add -e @FILE to schedule_arguments")
        for host_findings in hosts:
            if host_findings.problem:
                remedy = "A schedule reads its settings from the inventory and schedule_arguments"
                raise self._refusal(
                    say.text(t"{host_findings.host}: {excerpt(host_findings.problem, _LONGEST_PROBLEM)}"), remedy
                )

    def _refusal(self, cause: str, remedy: str, exact_remedy: str = "") -> Refused:
        unchanged = "No schedule was changed. To skip the trial, add " + say.options({"schedule_trial": "false"})
        if exact_remedy:
            remedy += ". To run Ansible as you do now, repeat this command with the arguments printed above"
        return Refused(
            f"schedule {self.playbook}",
            t"a trial as {self.user} failed: {cause}",
            t"{remedy}. {unchanged}",
            arguments=exact_remedy,
        )


def findings_of(result: ScheduleTrialResult) -> list[PreflightFindings]:
    """Return the preflight's findings for each host, parsed from the output of the trial."""
    return PreflightFindings.in_output(result.preflight.output) if result.preflight else []


def _without_colours(output: str) -> str:
    return re.sub(r"\x1b\[[0-9;]*m", "", output)


def _error_of(run: TrialRun) -> str:
    """Return Ansible's last error, or else the last line of the output."""
    output = _without_colours(run.output).strip()
    candidates = _MESSAGE.findall(output) or output.splitlines() or [f"exit status {run.rc}"]
    usage_error = re.search(r"^ansible-playbook: error: .*", output, re.MULTILINE)
    return excerpt(usage_error[0] if usage_error else candidates[-1])
