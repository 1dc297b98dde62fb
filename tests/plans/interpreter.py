# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the roles of this collection on a simulated swarm in this process, thousands of times over.

It reads the same tasks as Ansible does, in Ansible's order (every task on all hosts, then the next one), with the same planners and
the simulated modules of tests/playbooks. What a role needs of Ansible beyond that is refused, so that a role stays simple.
"""

from __future__ import annotations

import ast
import contextlib
import dataclasses
import functools
import hashlib
import importlib
import json
import shutil
import tempfile
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.module_utils.common.yaml import yaml_load
from ansible.plugins.action import ActionBase
from ansible.plugins.filter.core import FilterModule as CoreFilters
from ansible.plugins.filter.mathstuff import FilterModule as SetFilters
from jinja2 import Template, Undefined, pass_context
from jinja2.nativetypes import NativeEnvironment
from jinja2.runtime import Context
from simulated import restic
from simulated.call import Call, Failed, path_on
from simulated.system import PROGRAMS
from simulated_modules import MODULES
from simulated_swarm import BACKUP_PASSWORD, Json, World

from ansible_collections.quorate.swarm.plugins.action import swarm_escrow, swarm_plan, swarm_recovery_point
from ansible_collections.quorate.swarm.plugins.module_utils.encoding import encode
from ansible_collections.quorate.swarm.plugins.module_utils.errors import SwarmError, failure
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import pack, unpack
from ansible_collections.quorate.swarm.plugins.module_utils.results.archive_fetch import ArchiveListing, FetchedArchive
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.calls.confirmation import run_guarded
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrow import Escrow
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.keys.escrowed_call import EscrowedCall
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.messages.results import (
    context_of,
    rendered_result,
)
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.output.plan_display import Presentation, present
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.planning.plan import Plan, Play
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.heartbeat_urls import is_wanted
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.module_options import module_options
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings.resolver import Settings
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.node_task import NodeTask, run_with_repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access import repository
from ansible_collections.quorate.swarm.plugins.plugin_utils.stores.points.access.repositories import (
    main_repository,
    repository_in_use,
)

COLLECTION = Path(__file__).parent.parent.parent
#: Modules that change nothing.
LOOKS = ("swarm_info", "swarm_quorum", "swarm_backup_info", "swarm_join_token_info")
OMIT = "__omit_place_holder__"
#: Keys of a task that are no module.
KEYWORDS = frozenset(
    """name register when loop loop_control vars run_once throttle ignore_errors ignore_unreachable check_mode changed_when
    failed_when delegate_to no_log become until retries delay timeout block rescue always tags diff environment any_errors_fatal""".split()
)


class Killed(Exception):
    """The run ends here, as if its controller had lost its power."""


class _Lenient(Undefined):
    """Undefined values have undefined parts, as in Ansible."""

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):
            raise AttributeError(name)
        return self

    def __getitem__(self, name: Any) -> Any:
        return self


@functools.cache
def compiled(text: str) -> Template:
    return environment().from_string(text)


def action_of(task: SimpleNamespace | None) -> SimpleNamespace:
    """An action plugin, for variables that are already templated."""
    return SimpleNamespace(_task=task, _templar=SimpleNamespace(template=lambda value: value), _loader=None)


def settings_of(variables: Json) -> Settings:
    """The real resolver."""
    return Settings.of(action_of(None), variables)


@pass_context
def lookup(context: Context, plugin: str, name: str = "", default: Any = None) -> Any:
    if plugin == "quorate.swarm.heartbeat_wanted":
        return is_wanted(settings_of(context.get_all()))
    if plugin == "quorate.swarm.load_planners":
        return True
    if plugin != "quorate.swarm.setting":
        raise NotImplementedError(f"the lookup {plugin}")
    return settings_of(context.get_all()).get(name, default)


@functools.cache
def environment() -> NativeEnvironment:
    """Ansible's filters and tests, as far as the roles use them."""
    made = NativeEnvironment(undefined=_Lenient)
    # Its own "default" knows the undefined values of its own templates only.
    made.filters = {**CoreFilters().filters(), **SetFilters().filters(), **made.filters}
    status: Mapping[str, Callable[[Json], bool]] = {
        "failed": lambda result: bool(result.get("failed")),
        "unreachable": lambda result: bool(result.get("unreachable")),
        "reachable": lambda result: not result.get("unreachable"),
        "skipped": lambda result: bool(result.get("skipped")),
        "changed": lambda result: bool(result.get("changed")),
    }
    made.globals["lookup"] = lookup
    made.tests.update(status)
    made.tests["success"] = lambda result: not result.get("failed")
    return made


@functools.cache
def defaults_of(module: str) -> Json:
    """The argument specification of a module of the collection, from its documentation."""
    tree = ast.parse((COLLECTION / f"plugins/modules/{module}.py").read_text())
    found = {ast.unparse(node.targets[0]): node.value for node in tree.body if isinstance(node, ast.Assign)}
    documentation = yaml_load(ast.literal_eval(found["DOCUMENTATION"]))
    options: Json = dict(documentation.get("options", {}))
    for fragment in documentation.get("extends_documentation_fragment", ()):
        file, part = [*fragment.split(".")[2:], "documentation"][:2]
        text = (COLLECTION / f"plugins/doc_fragments/{file}.py").read_text()
        dummy, found_part, rest = text.partition(f' {part.upper()} = r"""')
        if found_part:
            options.update((yaml_load(rest.split('"""')[0]) or {}).get("options", {}))
    known = ("type", "elements", "default", "choices", "aliases", "required")
    return {name: {key: option[key] for key in known if key in option} for name, option in options.items()}


@functools.cache
def role_defaults(role: str) -> Json:
    path = COLLECTION / f"roles/{role}/defaults/main.yml"
    return yaml_load(path.read_text()) if path.exists() else {}


@functools.cache
def tasks_of(path: Path) -> list[Json]:
    tasks: list[Json] = yaml_load(path.read_text()) or []
    return tasks


class PlainFile:
    """An escrow file that is not encrypted, because that takes its time.

    Args:
        path: The file.
        before_write: Called before it is written.
    """

    def __init__(self, path: str, before_write: Callable[[], None]) -> None:
        self.path, self.before_write = Path(path), before_write

    @contextlib.contextmanager
    def lock(self, *, timeout: float) -> Iterator[None]:
        yield

    def read(self) -> str | None:
        return self.path.read_text().partition("\n")[2] if self.path.exists() else None

    def replace(self, text: str) -> None:
        self.before_write()
        self.path.write_text(f"$ANSIBLE_VAULT;\n{text}")


class HostVars(Json):
    """The variables of all hosts."""

    raw_get = dict.__getitem__


class Run:
    """One run of a role on all hosts of a world.

    Args:
        world: The hosts and swarms.
        role: Name of the role.
        options: Variables of the command line.
        on_step: Called before and after every call of a module that may change something, with its host and its name. Before it, it
            may raise Killed.
        check: Whether it is a run with --check.

    Attributes:
        failures: What each host has failed with.
        lines: What the plans have said, with all details.
        output: What they have printed, without -v.
    """

    def __init__(
        self,
        world: World,
        role: str,
        options: Json,
        *,
        on_step: Callable[[str, str], None] = lambda host, module: None,
        check: bool = False,
    ) -> None:
        self.world, self.options, self.check, self.on_step = world, options, check, on_step
        file = options.get("swarm_escrow_file")
        self.escrow = Escrow(PlainFile(file, lambda: on_step(self.hosts[0], "swarm_escrow"))) if file else None
        self.hosts = list(world.hosts)
        self.left = list(self.hosts)
        self.known: dict[str, Json] = {host: {} for host in self.hosts}
        self.failures: dict[str, str] = {}
        self.lines: list[str] = []
        self.output: list[str] = []
        self.answers: Json = {}
        self._lost: set[str] = set()  # as unreachable, which no rescue section undoes
        self._role(role, "main", {})

    # Variables

    def variables(self, host: str, more: Json) -> Json:
        """What a template sees on a host."""
        groups: dict[str, list[str]] = {}
        for name, facts in self.world.hosts.items():
            groups.setdefault(facts["group"], []).append(name)
        known = {
            name: {
                "inventory_hostname": name,
                "ansible_host": self.world.hosts[name]["address"],
                "swarm_backup_password": BACKUP_PASSWORD,
                **facts,
                **self.options,
            }
            for name, facts in self.known.items()
        }
        return {
            **more.get("__defaults", {}),
            **known[host],
            "hostvars": HostVars(known),
            "groups": {**groups, "all": self.hosts},
            "ansible_play_hosts_all": self.hosts,
            "ansible_play_hosts": self.left,
            "ansible_play_batch": self.left,
            "ansible_check_mode": self.check,
            "omit": OMIT,
            **more,
            **self.options,
        }

    def template(self, value: Any, variables: Json) -> Any:
        if isinstance(value, str) and "{" in value:
            made: Any = compiled(value).render(variables)
            if isinstance(made, Undefined):
                return None
            return list(made) if isinstance(made, Iterator) else made
        if isinstance(value, dict):
            items = {key: self.template(item, variables) for key, item in value.items()}
            return {key: item for key, item in items.items() if item != OMIT}
        return [self.template(item, variables) for item in value] if isinstance(value, list) else value

    def holds(self, condition: Any, variables: Json) -> bool:
        """Whether a condition, or all of a list, are true."""
        conditions = condition if isinstance(condition, list) else [condition]
        return all(
            item if isinstance(item, bool) else self.template(f"{{{{ {item} }}}}", variables) for item in conditions
        )

    # Tasks

    def _role(self, role: str, tasks: str, more: Json) -> None:
        defaults = role_defaults(role)
        own = COLLECTION / f"roles/{role}/vars/main.yml"
        scope = {**more, "__defaults": {**more.get("__defaults", {}), **defaults}, "__role": role, "__parents": []}
        if own.exists():
            raise NotImplementedError(f"{own}: a role has no programs in variables")
        self._tasks(tasks_of(COLLECTION / f"roles/{role}/tasks/{tasks}.yml"), scope, self.hosts)

    def _tasks(self, tasks: list[Json], scope: Json, hosts: list[str]) -> None:
        for task in tasks:
            self._task(task, scope, [host for host in hosts if host in self.left])

    def _task(self, task: Json, scope: Json, hosts: list[str]) -> None:
        """One task on all hosts."""
        if not hosts:
            return
        scope = {**scope, "__vars": {**scope.get("__vars", {}), **task.get("vars", {})}}
        once = "run_once" in task and self.template(task["run_once"], self._scoped(hosts[0], scope))
        wanted = hosts[:1] if once and "block" not in task else hosts
        chosen = [host for host in wanted if self._applies(task, scope, host)]
        if "block" in task:
            self._skip(task, [host for host in wanted if host not in chosen])
            if chosen:
                self._block(task, scope, chosen)
            return
        (module,) = set(task) - KEYWORDS
        name = module.rpartition(".")[2]
        if name in ("meta", "swarm_handlers"):  # no task here notifies a handler
            return
        if task[module] == "../../swarm/tasks/enter.yml":  # every run here is one role on all hosts
            return
        if name in ("include_role", "include_tasks", "import_tasks"):
            rounds: dict[str, tuple[Any, list[str]]] = {}  # hosts with the same item go through it together
            for host in chosen if "loop" in task else ():
                for item in self.template(task["loop"], self._scoped(host, scope)) or ():
                    rounds.setdefault(json.dumps(item), (item, []))[1].append(host)
            for item, together in rounds.values():
                inner = {**scope, "__vars": {**scope["__vars"], task["loop_control"]["loop_var"]: item}}
                self._include(name, task[module], inner, [host for host in together if host in self.left])
            if "loop" not in task:
                self._include(name, task[module], scope, chosen)
            return
        for host in wanted:
            result: Json = {"skipped": True, "changed": False}
            if host in chosen:
                result = self._on_host(task, name, task[module] or {}, scope, host)
            if "register" in task:
                for other in hosts if once else [host]:
                    self.known[other][task["register"]] = result
            failed = result.get("failed") and not task.get("ignore_errors")
            lost = result.get("unreachable") and not task.get("ignore_unreachable")
            if lost:
                self._lost.add(host)
            if failed or lost:
                is_fatal = (once or task.get("any_errors_fatal")) and not task.get("ignore_errors")
                for other in self.left if is_fatal else [host]:
                    self.failures[other] = f"{task['name']}: {result.get('msg')}"
                    self.left = [left for left in self.left if left != other]

    def _applies(self, task: Json, scope: Json, host: str) -> bool:
        """Whether a task's condition holds on a host. One that reads the item of a loop is left to that loop."""
        if "when" not in task or ("loop" in task and task["loop_control"]["loop_var"] in str(task["when"])):
            return True
        return self.holds(task["when"], self._scoped(host, scope))

    def _skip(self, block: Json, hosts: list[str]) -> None:
        """The tasks of a block inherit its condition, and register that they were skipped."""
        for task in (*block["block"], *block.get("always", ())):
            if "block" in task:
                self._skip(task, hosts)
            elif "register" in task:
                for host in hosts:
                    self.known[host][task["register"]] = {"skipped": True, "changed": False}

    def _block(self, task: Json, scope: Json, hosts: list[str]) -> None:
        before = dict(self.failures)
        for_all: Json = {
            key: task[key] for key in ("delegate_to", "run_once", "ignore_errors", "ignore_unreachable") if key in task
        }
        self._tasks([{**for_all, **inner} for inner in task["block"]], scope, hosts)
        hosts = [host for host in hosts if host not in self._lost]
        failed = [host for host in hosts if host in self.failures and host not in before]
        if failed and "rescue" in task:
            for host in failed:
                self.known[host]["ansible_failed_result"] = {"failed": True, "msg": self.failures.pop(host)}
                self.left = [each for each in self.hosts if each in (*self.left, host)]
            self._tasks(task["rescue"], scope, failed)
        if "always" in task:
            away = [host for host in hosts if host not in self.left]
            self.left = [host for host in self.hosts if host in (*self.left, *away)]
            self._tasks(task["always"], scope, hosts)
            self.left = [host for host in self.left if host not in away or "rescue" in task]

    def _include(self, name: str, what: Any, scope: Json, hosts: list[str]) -> None:
        """Tasks of another file run on the hosts that include it."""
        if not hosts:
            return
        if name != "include_role":
            if isinstance(what, dict):  # only read, with a condition that is never true
                return
            path = self.template(what, self._scoped(hosts[0], scope))
            self._tasks(tasks_of(COLLECTION / f"roles/{scope['__role']}/tasks" / path), scope, hosts)
            return
        role = what["name"].rpartition(".")[2]
        defaults = role_defaults(role)
        inner = {**scope, "__role": role, "__defaults": {**scope["__defaults"], **defaults}}
        inner["__parents"] = [f"quorate.swarm.{scope['__role']}", *scope["__parents"]]
        file = what.get("tasks_from", "main").removesuffix(".yml")
        self._tasks(tasks_of(COLLECTION / f"roles/{role}/tasks/{file}.yml"), inner, hosts)

    def _scoped(self, host: str, scope: Json, **more: Any) -> Json:
        """The variables of a host, those of tasks and includes around it included, which may use one another."""
        variables = self.variables(host, {"__defaults": scope["__defaults"]}) | more
        variables["ansible_role_name"] = f"quorate.swarm.{scope['__role']}"
        variables["ansible_parent_role_names"] = scope["__parents"]
        given: Json = scope.get("__vars", {})
        for dummy in range(2):
            for name, value in given.items():
                if name not in self.options:
                    variables[name] = self.template(value, variables)
        return variables

    def _on_host(self, task: Json, name: str, args: Json, scope: Json, host: str) -> Json:
        variables = self._scoped(host, scope)
        if "loop" not in task:
            return self._until(task, name, args, variables, host)
        variable = task["loop_control"]["loop_var"]
        results = []
        for item in self.template(task["loop"], variables) or []:
            inner = self._scoped(host, scope, **{variable: item})
            result = {"skipped": True, "changed": False}
            if self.holds(task.get("when", True), inner):
                result = self._until(task, name, args, inner, host)
            results.append({**result, variable: item, "ansible_loop_var": variable})
        bad = next((result for result in results if result.get("failed") or result.get("unreachable")), {})
        return {
            "results": results,
            "changed": any(map(json_changed, results)),
            **{key: bad[key] for key in ("failed", "unreachable", "msg") if key in bad},
        }

    def _until(self, task: Json, name: str, args: Json, variables: Json, host: str) -> Json:
        """A task on a host, again until its condition holds; nothing changes in the meantime, so twice is enough."""
        result: Json = {}
        for dummy in range(2 if "until" in task else 1):
            result = self._call(task, name, args, variables, host)
            if result.get("unreachable"):
                return result
            seen = {**variables, task.get("register", "__result"): result}
            if "changed_when" in task:
                result["changed"] = self.holds(task["changed_when"], seen)
            if "failed_when" in task:
                result["failed"] = self.holds(task["failed_when"], seen)
            if "until" not in task or self.holds(task["until"], seen):
                return result
        return {**result, "failed": bool(task.get("failed_when", True))}

    def _call(self, task: Json, name: str, args: Json, variables: Json, host: str) -> Json:
        options = self.template(args, variables)
        check = self.check if "check_mode" not in task else bool(task["check_mode"])
        if name == "swarm_plan":
            return self._plan(options, variables)
        if name in ("swarm_recovery_point", "swarm_recovery_point_info"):
            return self._recovery_point(name, options, variables, check)
        if name in ("debug", "set_fact", "set_stats", "assert", "fail", "wait_for"):
            return self._controller(name, options, variables, host)
        if not name.startswith("swarm_") or name in ("swarm_archive_fetch", "swarm_archive_copy"):
            return self._execute(task, name, options, variables, host, check)
        plugin = action_of(SimpleNamespace(name=task["name"], action=name, check_mode=check))
        plugin._task._role = role_of(variables)
        result = run_guarded(
            plugin._task,
            settings_of(variables),
            lambda: self._execute(task, name, options, variables, host, plugin._task.check_mode),
        )
        return rendered_result(result, plugin._task, lambda: context_of(plugin, variables))

    def _execute(self, task: Json, name: str, options: Json, variables: Json, host: str, check: bool) -> Json:
        target = self.template(task.get("delegate_to", host), variables)
        if target in self.world.hosts and self.world.hosts[target]["unreachable"]:
            return {"unreachable": True, "msg": "the host cannot be reached"}
        acts = name.startswith("swarm_") and name not in (*LOOKS, "swarm_escrow") and not check
        try:
            if name == "swarm_escrow":
                return self._escrow(options, check)
            if name == "command":
                status, output = PROGRAMS[options["argv"][0]](Call(self.world, target, {}, check), options["argv"][1:])
                return {"rc": status, "stdout": output.strip(), "changed": True}
            if acts:
                self.on_step(target, name)
            if name.startswith("swarm_"):
                options = module_options(name.removeprefix("swarm_"), options, settings_of(variables))
            is_transfer = options.get("state", "restored") in ("restored", "downloaded")
            is_transfer &= not (name == "swarm_data_backup" and check)
            if name.startswith("swarm_data_") and "transfer_timeout" in defaults_of(name) and is_transfer:
                choose = main_repository if name == "swarm_data_backup" else repository_in_use
                on_node = NodeTask(choose(settings_of(variables)), target, None, check)
                execute = functools.partial(self._module, name, host=target, check=check)
                answer = run_with_repository(name.removeprefix("swarm_"), options, on_node, execute)
            else:
                answer = self._module(name, options, target, check)
        except SwarmError as error:
            answer = failure(error)
        except Failed as error:
            answer = {"failed": True, **error.answer}
        if acts:
            self.on_step(target, "")
        return answer

    def _module(self, name: str, options: Json, host: str, check: bool) -> Json:
        """A module of the collection, with the keys of the escrow, as its action plugin runs it."""
        if name == "swarm_archive_fetch" and "archive" not in options:
            directory = options.get("directory", "/var/backups/quorate-swarm")
            names = sorted(file.name for file in path_on(self.world, host, directory).glob("swarm_*"))
            return encode(ArchiveListing([f"{directory}/{name}" for name in reversed(names)], {}, directory))
        if name == "swarm_archive_copy" and "directory" in options:
            target = path_on(self.world, host, options["directory"]) / Path(options["archive"]).name
            if not options["remote_src"]:
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(options["archive"], target)
            return {"changed": True, "checksum": hashlib.sha256(target.read_bytes()).hexdigest()}
        if name in ("swarm_archive_fetch", "swarm_archive_copy"):
            path, checksum = options["archive"], ""  # all hosts see the files of the test
            if path.endswith("/latest"):
                path = str(max(path_on(self.world, host, path).parent.glob("swarm_*")))
            if options.get("to") == "localhost":
                path = str(shutil.copy(path_on(self.world, host, path), self._stage()))
                checksum = hashlib.sha256(Path(path).read_bytes()).hexdigest()
            return encode(
                FetchedArchive(
                    name=Path(path).name, source=path, cluster_id="", path=path, checksum=checksum, remote_src=True
                )
            )
        cluster = options.pop("escrow_cluster_id", None)
        if not cluster:
            return self._answer(name, options, host, check)
        execute = functools.partial(self._answer, name, host=host, check=check)
        try:
            return EscrowedCall(name.removeprefix("swarm_"), execute, self.escrow, cluster, check=check).run(options)
        except SwarmError as error:
            return failure(error)

    def _stage(self) -> str:
        return tempfile.mkdtemp(dir=self.world.folder)

    def _recovery_point(self, name: str, options: Json, variables: Json, check: bool) -> Json:
        """The real action plugin, with the simulated restic."""
        action = importlib.import_module(f"ansible_collections.quorate.swarm.plugins.action.{name}").ActionModule
        plugin = action.__new__(action)
        plugin._task = SimpleNamespace(name="", action=name, args=options, check_mode=check, _role=role_of(variables))
        plugin._templar, plugin._loader = SimpleNamespace(template=lambda value: value), None
        with mock.patch.object(swarm_recovery_point, "create_temporary_directory", self._stage):
            answer: Json = plugin.run(task_vars=variables)
        return answer

    def _escrow(self, options: Json, check: bool) -> Json:
        """The module swarm_escrow, by its real action plugin."""
        plugin = swarm_escrow.ActionModule.__new__(swarm_escrow.ActionModule)
        plugin._task = SimpleNamespace(check_mode=check)
        try:
            return {"changed": plugin._change(self.escrow, {"keys": [], "retire": [], **options})}
        except SwarmError as error:
            return failure(error)

    def _answer(self, name: str, options: Json, host: str, check: bool) -> Json:
        """A simulated module."""
        if name == "file" and options.get("state") == "absent" and path_on(self.world, host, options["path"]).is_file():
            path_on(self.world, host, options["path"]).unlink()
            return {"changed": True}
        if name == "file":  # what the tasks of an operator leave on a host
            path_on(self.world, host, options["path"]).mkdir(parents=True, exist_ok=True)
            return {"changed": True}
        if not name.startswith("swarm_"):
            return MODULES[name](Call(self.world, host, options, check))
        checked = ArgumentSpecValidator(defaults_of(name)).validate(options)
        if checked.error_messages:
            raise AssertionError(f"{name}: {checked.error_messages}")
        before = json.dumps([self.world.hosts, self.world.swarms])
        answer = MODULES[name](Call(self.world, host, checked.validated_parameters, check))
        if check:
            self.world.hosts, self.world.swarms = json.loads(before)
        return unpack(json.loads(json.dumps(pack(answer))))

    def _plan(self, options: Json, variables: Json) -> Json:
        """The real action plugin."""
        plugin = swarm_plan.ActionModule.__new__(swarm_plan.ActionModule)
        keywords = {"run_once": True, "no_log": False, "ignore_errors": False, "_parent": None}
        plugin._task = SimpleNamespace(args=options, check_mode=self.check, _role=role_of(variables), **keywords)
        plugin._templar = SimpleNamespace(template=lambda value: value)
        plugin._display = SimpleNamespace(display=lambda line, **style: self.output.append(line), verbosity=0)
        plugin._loader = None
        with mock.patch.object(swarm_plan, "present", self._present):
            answer: Json = plugin.run(task_vars=variables)
        self.answers.update(answer.get("ansible_stats", {}).get("data", {}))
        return answer

    def _present(self, operation: str, plan: Plan, play: Play) -> Presentation:
        """Note the full lines of a plan."""
        shown = present(operation, plan, play)
        self.lines += [shown.heading] if shown.heading else []
        self.lines += [f"  {line}" for line in (*plan.lines, *plan.closing_warnings)]
        self.lines += [f"  {plan.intent}"] if plan.intent and play.check else []
        return shown

    def _controller(self, name: str, options: Json, variables: Json, host: str) -> Json:
        """What Ansible does on the controller."""
        if name == "fail":
            return {"failed": True, "msg": options.get("msg")}
        if name == "assert":
            good = self.holds(options["that"], variables)
            return {"failed": not good, "msg": options.get("fail_msg")}
        if name == "set_fact":
            self.known[host].update(options)
        if name == "set_stats":
            self.answers.update(options["data"])
        return {"changed": False}


def role_of(variables: Json) -> SimpleNamespace:
    """The role of the running task."""
    return SimpleNamespace(
        _role_name=variables.get("ansible_role_name", "").rpartition(".")[2], _role_collection="quorate.swarm"
    )


def json_changed(result: Json) -> bool:
    return bool(result.get("changed"))


def no_run(*dummy: Any, **more: Any) -> Json:
    """Instead of ActionBase.run, which needs a connection."""
    return {}


def for_host(settings: Settings, host: str) -> Settings:
    """Instead of Settings.for_host, which asks Ansible. No host has inventory settings of its own here."""
    return dataclasses.replace(settings, variables={**settings.variables, "inventory_hostname": host}, borrows=False)


@contextlib.contextmanager
def simulated_controller() -> Iterator[None]:
    """Replace what the plugins need from Ansible and restic. Every Run must take place inside this block."""
    # scrypt would take longer than all the rest of a run.
    quick_password = mock.patch.object(repository, "derive_password", lambda password, part: f"{part} of {password}")
    with (
        mock.patch.object(ActionBase, "run", no_run),
        restic.installed(),
        quick_password,
        mock.patch.object(Settings, "for_host", for_host),
    ):
        yield
