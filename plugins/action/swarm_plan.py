# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides on the controller what each host does next; documented as the module of the same name."""

from __future__ import annotations

import dataclasses
import importlib
import time
import typing as t

from ansible import context
from ansible.errors import AnsibleActionFail, AnsibleError, AnsibleTemplatePluginError
from ansible.plugins.action import ActionBase
from ansible.template import Templar

from ansible_collections.quorate.swarm.plugins.module_utils import say
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import Json
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused, SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.yaml_text import is_plain, yaml_value
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.confirmation import missing_confirmation
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.commands import PrintedCommands
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.render import RenderContext, render
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import (
    context_of,
    rendered_result,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.confirming_command import repeated_command
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.default_output import (
    VERDICT_FOLLOWS,
    DefaultOutput,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.digest import (
    DIGEST,
    SUMMARY_IS_ACTIVE,
    Digest,
    digest_of,
    names_of,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import (
    CONFIRMATION_REQUIRED,
    present,
    printable,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning import delegation
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import (
    NO_ANSWER,
    MissingInput,
    NextStep,
    Play,
    RawResult,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.planner import (
    PlannerPhase,
    Scope,
    short_name,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.play_settings import (
    for_subject,
    read_settings,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.play_shape import Attendance
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.runtime import ansible_internals
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import BORROWED, Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.specs import HOST_VARIABLES, SHARED_ROLE
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.spelling import (
    check_extra_vars,
    warn_of_misspellings,
)

ARGUMENTS: Json = {
    "operation": {"type": "str", "required": True},
    "phase": {"type": "str", "default": "plan"},
}
#: Set by a role that includes another for some of its swarms only.
ONLY_HOSTS = "__swarm_only_hosts"
#: The operations that give hosts their addresses and labels, and so cannot do without one of HOST_VARIABLES.
_CONFIGURING_HOSTS = frozenset(
    "bootstrap bring_nodes_back move_manager recover_quorum rejoin_manager repair restore".split()
)
OPERATIONS = "ansible_collections.quorate.swarm.plugins.plugin_utils.operations"


class ActionModule(ActionBase):
    """Runs a phase of an operation's planner and prints the plan, once for all hosts of a play and without a connection."""

    _requires_connection = False

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> Json:
        result: Json = super().run(tmp, task_vars)
        of_task = context_of(self, task_vars)
        digest, planned = self._plan(task_vars, t.cast(PrintedCommands, of_task.commands))
        printed = self._print(digest, {**result, **planned}, task_vars, of_task)
        return rendered_result(printed, self._task, lambda: of_task)

    def _plan(self, task_vars: t.Any, commands: PrintedCommands) -> tuple[Digest, Json]:
        """Run the phase. Returns what to print, and the result of the task."""
        result: Json = {}
        dummy, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        operation = args["operation"]
        if "mitogen" in ansible_internals.strategy_of(self):
            raise AnsibleActionFail(
                f"Could not plan {operation}: Mitogen cannot run the modules of this collection. "
                "Add 'strategy: linear' to this play."
            )
        phase = find_phase(operation, args["phase"])
        settings = Settings.of(self, task_vars)
        try:
            check_extra_vars(settings)
        except AnsibleTemplatePluginError as error:
            return Digest(), {"failed": True, "msg": str(error)}
        names = Digest()
        attendance = Attendance.of(settings) if phase.scope is Scope.PLAY else Attendance()
        advice = ""
        try:
            play = self._play(args, phase, settings, attendance)
            if phase.scope is Scope.PLAY and ONLY_HOSTS not in task_vars:
                advice = attendance.check_managers(settings, play.hosts)
            play.command = "" if commands.is_job else repeated_command(context.CLIARGS, commands.access_options())
            names = names_of(play)
            plan = phase.decide(play)
        except SwarmError as error:
            return names, {**failure(error), "msg": say.text(t"{error}\n{advice}").rstrip()}
        if play.settings and play.settings.borrowed:
            result[BORROWED] = {"run": settings.run, "hosts": play.settings.borrowed}
        if plan.failures and advice:
            plan.failures = [*plan.failures, advice]
        shown = present(operation, plan, play)
        digest = digest_of(plan, names, shown.heading, is_verbose=play.is_verbose)
        if play.is_step:
            is_confirmed = not play.check and not missing_confirmation(settings)
            digest.mark_as_intermediate(is_quiet=is_confirmed and not play.is_verbose)
        if shown.result.get(CONFIRMATION_REQUIRED):
            digest.awaits_confirmation = True
            digest.next_step = _confirmation(operation, plan.pinned, commands)
        return digest, {**result, **shown.result}

    def _print(self, digest: Digest, result: Json, task_vars: t.Mapping[str, t.Any], of_task: RenderContext) -> Json:
        """Print a digest, or pass it on to the summary callback. Return the result of the task."""
        if SUMMARY_IS_ACTIVE.is_set():
            return {**result, DIGEST: digest.packed(of_task)}
        if self._task.no_log:
            return result
        is_handled = self._task.ignore_errors or ansible_internals.has_rescue(self._task)
        if result.get("failed") and not digest.awaits_confirmation:
            digest.errors = [] if is_handled else [printable(line) for line in result["msg"].splitlines()]
        rendered = Digest.unpacked(digest.packed(of_task))
        DefaultOutput(self._display).show(rendered, verdict_follows=VERDICT_FOLLOWS in task_vars)
        if result.get("failed") and not is_handled:  # Ansible shows the result, so spare the reader its outlines
            result["msg"] = str(render(result["msg"], of_task))
        return result

    def _play(self, args: Json, phase: PlannerPhase, settings: Settings, attendance: Attendance) -> Play:
        operation = args["operation"]
        task_vars = settings.variables
        delegates = delegation.requested(operation, task_vars)
        hosts = self._hosts(operation, phase.scope, task_vars, has_delegates=bool(delegates))
        hosts = [host for host in hosts if host not in attendance.skipped]
        if phase.scope is Scope.PLAY and ONLY_HOSTS in task_vars:
            wanted = set(settings.template(task_vars[ONLY_HOSTS]))
            hosts = [host for host in hosts if host in wanted]
        described = [*hosts, *delegates]
        if phase.scope is Scope.DELEGATING_HOST:
            described += task_vars["groups"].get(settings.get("swarm_managers_group"), ())
        # Do not render the variables: a host's results are data, and never a template.
        variables = {host: ansible_internals.raw_host_variables(task_vars, host) for host in described}
        warn_of_misspellings(settings, set(task_vars).union(*variables.values()))
        # A host that has dropped out may still have the results of an earlier role.
        of_hosts = {host: {} if host in attendance.dropped else variables[host] for host in hosts}
        play_settings = read_settings(operation, phase, settings, {host: variables[host] for host in hosts})
        if missing := [name for name in phase.required if not _is_set_on_any_host(name, of_hosts)]:
            raise MissingInput(f"run the phase {args['phase']} of {operation}", missing)
        play = Play(
            hosts=[*hosts, *delegates],
            delegates=delegates,
            dropped=[host for host in attendance.without_steps(operation) if host not in delegates],
            groups=task_vars["groups"],
            options={},
            task_results=_results(operation, phase.inputs, of_hosts, delegates),
            ignored={short_name(operation, name) for name in phase.ignored},
            variables={host: self._of_inventory(operation, host, known, settings) for host, known in variables.items()},
            check=bool(self._task.check_mode),
            now=time.time(),
            is_verbose=self._display.verbosity > 0,
            is_step=_is_step(operation, settings.roles),
            settings=play_settings,
        ).for_hosts(hosts)
        if phase.subject is None:
            return play
        return for_subject(play, phase.subject, _results(operation, phase.subject.inputs, of_hosts, delegates))

    def _hosts(
        self, operation: str, scope: Scope, task_vars: t.Mapping[str, t.Any], *, has_delegates: bool
    ) -> list[str]:
        """Return the hosts whose results the phase reads."""
        if scope is not Scope.PLAY:
            return [task_vars["inventory_hostname"]]
        strategy = ansible_internals.nonlinear_strategy(self)
        if strategy and len(task_vars["ansible_play_hosts_all"]) > 1:
            raise AnsibleActionFail(
                f"Could not plan {operation}: a plan needs the results of all hosts, but with the strategy {strategy} "
                "they do not wait for each other. Add 'strategy: linear' to this play."
            )
        if has_delegates:
            return list(task_vars["ansible_play_batch"])
        if not self._task.run_once or len(task_vars["ansible_play_batch"]) < len(task_vars["ansible_play_hosts"]):
            raise AnsibleActionFail(
                f"Could not plan {operation}: a plan is made for all hosts of a play at once. Remove serial from this play; "
                "a task of your own needs run_once."
            )
        return list(task_vars["ansible_play_hosts_all"])

    def _of_inventory(self, operation: str, host: str, known: Json, settings: Settings) -> Json:
        """Return the inventory variables of a host that planners read. Raises Refused if a needed one is unreadable."""
        templar = Templar(loader=self._loader, variables=known)

        def template(value: t.Any) -> t.Any:
            try:
                return templar.template(value)
            except AnsibleError:  # it may need hostvars or the variables of the play, which are slower to collect
                return settings.for_host(host).template(value)

        of_host = dataclasses.replace(settings, variables=known, template=template, borrows=False)
        values = {}
        for name in filter(of_host.is_given, sorted(HOST_VARIABLES)):
            try:
                values[name] = of_host.get(name)
            except AnsibleError as error:
                if operation in _CONFIGURING_HOSTS:
                    raise Refused(f"plan {operation}", f"{host}: {str(error).rstrip('.')}") from None
                settings.warn(
                    f"{name} of {host} cannot be rendered, and is ignored. Correct it, because a restore needs it. "
                    "The playbooks of this collection gather no facts."
                )
        return values


def _is_step(operation: str, roles: t.Collection[str]) -> bool:
    """Whether the operation runs as a step of another operation's role. The role report only borrows the settings of health."""
    return operation != "report" and any(role not in (operation, SHARED_ROLE) for role in roles)


def _confirmation(operation: str, pinned: Json, commands: PrintedCommands) -> NextStep:
    variable = f"{operation}_confirmed"
    if commands.is_job:
        lines = [f"{variable}: true"]
        lines += [f"{name}: {value if is_plain(value) else yaml_value(value)}" for name, value in pinned.items()]
        return NextStep("carry out the plan, launch a job with the same limit and variables, and", "\n".join(lines))
    options = say.options({**pinned, variable: "true"})
    if command := repeated_command(context.CLIARGS, commands.access_options()):
        return NextStep("carry out the plan", f"{command} {options}")
    return NextStep("carry out the plan, repeat your command with", options)


def find_phase(operation: str, name: str) -> PlannerPhase:
    """Import the planner of an operation, and return one of its phases."""
    module = importlib.import_module(f"{OPERATIONS}.{operation}.planner")
    phases: dict[str, PlannerPhase] = module.PLANNER.phases
    if name not in phases:
        raise AnsibleActionFail(f"Could not plan {operation}: it has no phase {name}. Use one of {', '.join(phases)}.")
    return phases[name]


def _results(
    operation: str, names: t.Iterable[str], variables: t.Mapping[str, Json], delegates: t.Sequence[str]
) -> dict[str, dict[str, RawResult]]:
    """Collect the registered results, by short name and host, without the hosts that skipped a task."""
    by_name = {}
    for name in names:
        results = {host: known.get(name, NO_ANSWER) for host, known in variables.items()}
        results.update(delegation.answers(short_name(operation, name), variables.values(), delegates))
        by_name[short_name(operation, name)] = {
            host: result for host, result in results.items() if not result.get("skipped")
        }
    return by_name


def _is_set_on_any_host(name: str, of_hosts: t.Mapping[str, t.Container[str]]) -> bool:
    return any(name in variables for variables in of_hosts.values())
