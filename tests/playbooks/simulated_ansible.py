# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""ansible-playbook as it is, but for one thing: modules are not sent to hosts. They run in its own processes, at once.

A module reads and checks its options as it always does. Then one in MODULES gets its answer from the simulated world, and
any other one does its work, on files below the folder of its host. So it takes milliseconds, and nothing on this machine
is touched.

Usage: python simulated_ansible.py

Each line of its input is a run: in JSON the "arguments", the folder of the "world", the "directory" to run in, and the file
for the "output"; optionally the stdout "callback" and more "environment". It answers with a line that is the exit status.
Ansible is loaded only once for all of them.
"""

from __future__ import annotations

import contextlib
import gc
import importlib
import inspect
import io
import json
import os
import re
import shutil
import sys
import traceback
import types
from pathlib import Path
from typing import Any, NoReturn

import ansible.cli
import pyrage
from ansible import constants
from ansible.cli import playbook
from ansible.errors import AnsibleConnectionFailure
from ansible.executor import task_executor
from ansible.module_utils import basic
from ansible.plugins import loader
from ansible.plugins.action import ActionBase
from ansible.plugins.connection import local

ansible.cli.init_plugin_loader([])  # from here on, the collection can be imported

from simulated import restic  # noqa: E402
from simulated.call import Call, Failed, path_on  # noqa: E402
from simulated.system import PROGRAMS  # noqa: E402
from simulated_modules import MODULES  # noqa: E402
from simulated_swarm import Json, World  # noqa: E402

from ansible_collections.quorate.swarm.plugins.action.swarm_plan import OPERATIONS  # noqa: E402
from ansible_collections.quorate.swarm.plugins.module_utils.argspec import checked_arguments  # noqa: E402
from ansible_collections.quorate.swarm.plugins.module_utils.message_json import pack  # noqa: E402
from ansible_collections.quorate.swarm.plugins.plugin_utils.framework.settings import specs  # noqa: E402
from ansible_collections.quorate.swarm.tests.unit import quick_age  # noqa: E402

PLUGINS = "ansible_collections.quorate.swarm.plugins"
MODULES_OF_COLLECTION = f"{PLUGINS}.modules"
#: Options of modules that do their work that are paths on the host.
PATHS = ("archive", "creates", "dest", "directory", "folder", "path", "paths", "src")

WORLD = World(Path())
#: The module that runs in this process: its name, and the host that it is sent to.
current: dict[str, str] = {}


def execute_module(
    self: ActionBase,
    module_name: str | None = None,
    module_args: Json | None = None,
    task_vars: Any = None,
    **more: Any,
) -> Json:
    """Instead of ActionBase._execute_module: run a module in this process, and return what it says."""
    name = module_name or self._task.action
    host = host_of(self)
    options = dict(self._task.args if module_args is None else module_args)
    unknown = {option: value for option, value in more.items() if option == "ignore_unknown_opts"}
    self._update_module_args(name, options, task_vars or {}, **unknown)
    place = MODULES_OF_COLLECTION if name.startswith("quorate.swarm.") else "ansible.modules"
    current.update(name=name.rpartition(".")[2], host=host)
    basic._ANSIBLE_ARGS = json.dumps({"ANSIBLE_MODULE_ARGS": options}, default=str).encode()
    basic._ANSIBLE_PROFILE = "legacy"
    said = io.StringIO()
    with contextlib.redirect_stdout(said), contextlib.suppress(SystemExit):
        importlib.import_module(f"{place}.{current['name']}").main()
    text = said.getvalue()
    if host != "localhost":
        text = text.replace(str(WORLD.root(host)), "")
    answer: Json = json.loads(text)
    for output in ("stdout", "stderr"):
        if output in answer:
            answer.setdefault(f"{output}_lines", answer[output].splitlines())
    return answer


def host_of(action: ActionBase) -> str:
    """The host that an action works on. Raises AnsibleConnectionFailure when it cannot be reached."""
    name = str(action._task.delegate_to or action._play_context.remote_addr)
    hosts = WORLD.read().hosts
    name = next((host for host, facts in hosts.items() if name in (host, facts["address"])), "localhost")
    if name in hosts and hosts[name]["unreachable"]:
        raise AnsibleConnectionFailure(f"Failed to connect to the host via ssh: {hosts[name]['unreachable']}")
    return name


def begin(self: basic.AnsibleModule, *args: Any, **options: Any) -> None:
    """Instead of AnsibleModule.__init__: read the options, and answer for a module that the simulation knows."""
    real_begin(self, *args, **options)
    name, host = current["name"], current["host"]
    with (WORLD.folder / "all_calls").open("a") as calls:  # "calls" has only those of the simulated modules
        calls.write(json.dumps([host, name, {**self.params, "check_mode": self.check_mode}], default=str) + "\n")
    if name not in MODULES:
        if os.geteuid() != 0 and "owner" in self.params:  # only root can give a file away
            self.params.update(owner=None, group=None)
        for option in PATHS:
            value = self.params.get(option)
            if isinstance(value, list):
                self.params[option] = [str(path_on(WORLD, host, path)) for path in value]
            elif value and value.startswith("/"):
                self.params[option] = str(path_on(WORLD, host, value))
        return
    if name.startswith("swarm_"):
        checked_arguments(self)
    with contextlib.ExitStack() as stack:
        world = stack.enter_context(WORLD.open())
        with (WORLD.folder / "calls").open("a") as calls:
            calls.write(json.dumps([host, name, self.params], default=str) + "\n")
        before = json.dumps([world.hosts, world.swarms])
        try:
            facts = world.hosts.get(host, {})
            if facts.get("fails") and name.startswith("swarm_") and facts.get("fails_in", name) == name:
                raise Failed(facts["fails"], "engine_error")
            answer = MODULES[name](Call(world, host, self.params, self.check_mode))
        except Failed as error:
            answer = {"failed": True, **error.answer}
        if self.check_mode or answer.get("failed"):
            world.hosts, world.swarms = json.loads(before)
        with (WORLD.folder / "answers").open("a") as answers:
            answers.write(json.dumps([name, answer]) + "\n")
    answer = pack(answer)
    if answer.pop("failed", False):
        self.fail_json(**answer)
    self.exit_json(**answer)


def run_command(self: basic.AnsibleModule, words: Any, *args: Any, encoding: Any = "utf-8", **options: Any) -> Any:
    """Instead of AnsibleModule.run_command: answer for a command of the simulated host."""
    host = current["host"]
    if isinstance(words, list) and words[0] in PROGRAMS:
        with WORLD.open() as world:
            try:
                status, output = PROGRAMS[words[0]](Call(world, host, {}, self.check_mode), words[1:])
                error = ""
            except Failed as failed:
                status, output, error = 1, "", str(failed)
        return (status, output, error) if encoding else (status, output.encode(), error.encode())
    root = WORLD.root(host)
    words = [re.sub(r"(?<![^\s='\"])/(?=(var|etc)/)", f"{root}/", word) for word in words]
    (root / "var/tmp").mkdir(parents=True, exist_ok=True)
    return real_run_command(self, words, *args, encoding=encoding, **options)


def fetch_file(self: local.Connection, in_path: str, out_path: str) -> None:
    """Instead of that of the local connection: take a file of the host that a module has just looked at."""
    shutil.copyfile(path_on(WORLD, current["host"], in_path), out_path)


def preload() -> None:
    """Load what the process of each task would otherwise load again."""
    for name in ("command", "copy", "file", "find", "slurp", "stat"):
        importlib.import_module(f"ansible.modules.{name}")
    for package in (MODULES_OF_COLLECTION, f"{PLUGINS}.action", f"{PLUGINS}.lookup"):
        for file in Path(importlib.import_module(package).__path__[0]).glob("[!_]*.py"):
            importlib.import_module(f"{package}.{file.stem}")
    for file in Path(importlib.import_module(OPERATIONS).__path__[0]).glob("*/planner.py"):
        importlib.import_module(f"{OPERATIONS}.{file.parent.name}.planner")
    for role in specs.ROLES.iterdir():
        for name in specs.options_of(role.name):
            specs.spec_of(name)
    loader.filter_loader.get("bool")
    loader.test_loader.get("failed")
    loader.lookup_loader.get("items", class_only=True)
    loader.shell_loader.get("sh")
    loader.connection_loader.get("local", class_only=True)
    for name in ("assert", "debug", "fail", "normal", "set_fact", "set_stats", "validate_argument_spec"):
        loader.action_loader.get(name, class_only=True)
    inspect.stack()  # Ansible calls it for a skipped task, and the first call resolves the path of every module


def serve() -> None:
    """Run ansible-playbook for each line of the input, in a process and a process group of its own."""
    preload()
    gc.collect()  # what is there by now is never looked at again, nor copied for that by the processes that follow
    gc.freeze()
    gc.disable()
    for line in sys.stdin:
        child = os.fork()
        if not child:
            play(json.loads(line))
        print(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), flush=True)


def play(run: Json) -> NoReturn:
    """Be ansible-playbook."""
    os.setsid()
    os.chdir(run["directory"])
    os.environ.update(HOME=run["directory"], ANSIBLE_PLAYBOOK_GROUP=str(os.getpgrp()))
    os.environ.update(run.get("environment", {}))
    constants.DEFAULT_STDOUT_CALLBACK = run.get("callback", "default")
    WORLD.folder = Path(run["world"])
    shutil.rmtree(Path(constants.DEFAULT_LOCAL_TMP, "quorate-swarm-verdict"), ignore_errors=True)  # of a killed run
    for descriptor, file in ((0, os.devnull), (1, run["output"]), (2, run["output"])):
        os.dup2(os.open(file, os.O_RDWR | os.O_CREAT | os.O_APPEND), descriptor)
    status: Any = 1
    try:
        playbook.main(["ansible-playbook", *run["arguments"]])
    except SystemExit as end:
        status = end.code
    except BaseException:
        traceback.print_exc()
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(int(status or 0))  # what is loaded stays for the next run, temporary files included


if os.environ.get("QUORATE_FEWER_FORKS"):
    importlib.import_module("fewer_forks").install()
real_begin = basic.AnsibleModule.__init__
real_run_command = basic.AnsibleModule.run_command
basic.AnsibleModule.__init__ = begin
basic.AnsibleModule.run_command = run_command
basic.AnsibleModule.log = lambda self, msg, log_args=None: None
ActionBase._execute_module = execute_module
local.Connection.fetch_file = fetch_file
pyrage.passphrase.encrypt = quick_age.encrypt
ansible.cli.init_plugin_loader = lambda path: None  # it was done above
# Nothing changes while a task waits for its next try.
task_executor.time = types.SimpleNamespace(sleep=lambda seconds: None)

if __name__ == "__main__":
    with restic.installed():
        serve()
