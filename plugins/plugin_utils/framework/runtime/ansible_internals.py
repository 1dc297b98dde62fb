# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every use of ansible-core's private API on the controller. Check this file when a new ansible-core appears.

Underscore members that Ansible offers to its plugins, such as _task and _execute_module, are not private in this sense.
Modules cannot import controller code, so their uses are in module_utils/ansible_internals.py.
"""

import contextlib
import signal
import subprocess
import threading
import traceback
import typing as t

from ansible import context
from ansible.errors import AnsibleFileNotFound, AnsibleUndefinedVariable
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.connection import ConnectionBase
from ansible.plugins.loader import strategy_loader
from ansible.utils.vars import load_extra_vars

# -- variables ---------------------------------------------------------------------------------------------------------


def extra_vars(plugin: t.Any) -> t.Mapping[str, t.Any]:
    """Return the variables given with -e."""
    return load_extra_vars(plugin._loader)


def raw_host_variables(variables: t.Mapping[str, t.Any], host: str) -> dict[str, t.Any]:
    """Return the variables of a host without rendering templates in them."""
    return variables["hostvars"].raw_get(host)


def task_variables(task: t.Any, variables: t.Mapping[str, t.Any], host: str) -> dict[str, t.Any]:
    """Return the variables that a task has on another host of its play, without rendering templates in them."""
    manager = task.get_variable_manager()
    # Without the last two arguments, Ansible would match the play's pattern against the inventory for each host.
    found: dict[str, t.Any] = manager.get_vars(
        play=task.get_play(), host=manager._inventory.get_host(host), task=task, _hosts=[host], _hosts_all=[host]
    )
    of_task = (
        "ansible_play_batch",
        "ansible_play_hosts",
        "ansible_play_hosts_all",
        "ansible_search_path",
        "play_hosts",
    )
    found.update((name, variables[name]) for name in of_task if name in variables)
    return found


def wrapper_defaults(task: t.Any) -> t.Iterator[tuple[str, t.Mapping[str, t.Any]]]:
    """Yield the name and defaults of each of the user's roles that include the task's role or depend on it, outermost first."""
    for role in task.get_dep_chain() or ():
        if role._role_collection != "quorate.swarm":
            yield role.get_name(), role._default_vars


def names_above_defaults(
    task: t.Any, variables: t.Mapping[str, t.Any], template: t.Callable[[t.Any], t.Any]
) -> set[str]:
    """Return the names of a task's variables that have another source than role defaults.

    Ansible does not record where a value came from. These are the sources of VariableManager.get_vars().
    """
    play = task.get_play()
    sources = [
        raw_host_variables(variables, variables["inventory_hostname"]),  # inventory, facts and -e
        play.get_vars(),
        *_vars_files(play, template),
        *(role.get_vars(include_params=False, only_exports=True) for role in play.get_roles() if role.public),
        task._role.get_vars(task.get_dep_chain()),
        task.get_vars(),
        task.get_include_params(),
    ]
    return {name for source in sources for name in source}


def _vars_files(play: t.Any, template: t.Callable[[t.Any], t.Any]) -> t.Iterator[t.Mapping[str, t.Any]]:
    """Yield the content of a play's vars_files. Of a nested list, Ansible reads the first file that exists."""
    loader = play.get_loader()
    for entry in play.get_vars_files():
        for name in entry if isinstance(entry, list) else [entry]:
            try:
                path = loader.path_dwim_relative_stack(play.get_search_path(), "vars", template(name))
            except AnsibleFileNotFound, AnsibleUndefinedVariable:
                continue
            content = loader.load_from_file(path) or []
            yield from content if isinstance(content, list) else [content]
            break


def vault_secrets(plugin: t.Any) -> list[t.Any]:
    """Return the vault IDs and secrets of the run."""
    return list(plugin._loader._vault.secrets or [])


# -- tasks -------------------------------------------------------------------------------------------------------------


def collection_role(task: t.Any) -> str:
    """Return the name of the task's role if it belongs to this collection, else an empty string."""
    role = getattr(task, "_role", None)
    return str(role._role_name) if role and role._role_collection == "quorate.swarm" else ""


def task_id(task: t.Any) -> str:
    """Return the ID that all copies of a task share."""
    return str(task._uuid)


def has_rescue(task: t.Any) -> bool:
    """Whether the task is inside a block with a rescue section."""
    parent = task._parent
    while parent is not None and not getattr(parent, "rescue", None):
        parent = parent._parent
    return parent is not None


def inherits_ignore_errors(plugin: t.Any) -> bool:
    """Whether the task would ignore errors if it did not set that keyword itself."""
    inherited = plugin._task._parent._get_parent_attribute("ignore_errors")  # a sentinel if nothing sets it
    return isinstance(inherited, (str, int)) and bool(boolean(plugin._templar.template(inherited), strict=False))


def play_handlers(task: t.Any) -> list[t.Any]:
    """Return the blocks of handlers of the task's play and of its roles."""
    play = task.get_play()
    return [*play.compile_roles_handlers(), *play.handlers]


def strategy_of(plugin: t.Any) -> str:
    """Return the name of the strategy of the task's play."""
    if getattr(plugin._task, "_parent", None) is None:  # a task outside any play
        return ""
    return str(plugin._templar.template(plugin._task.get_play().strategy))


def nonlinear_strategy(plugin: t.Any) -> str:
    """Return the name of the play's strategy; empty if it is linear or derived from linear, such as debug."""
    name = strategy_of(plugin)
    if not name:
        return ""
    ancestors = strategy_loader.get(name, class_only=True).__mro__
    # Not issubclass(): Ansible loads a plugin again for each spelling of its name.
    return "" if any(ancestor.__module__.endswith(".strategy.linear") for ancestor in ancestors) else name


# -- running modules ---------------------------------------------------------------------------------------------------


def keep_default_connection(task: t.Any) -> None:
    """Keep a looping task from passing one item's connection on to hosts that set no `ansible_connection`.

    ansible-core 2.22 makes the connection of an item the default of the next (TaskExecutor._run_loop). After an item that
    is delegated to localhost, one for a host without ansible_connection would run on the controller, and report success.
    Only this task sees the variable, because each task has a process with its own copy of the inventory.
    """
    manager = task.get_variable_manager()
    all_hosts = manager._inventory.groups["all"]
    name = "ansible_connection"
    if name not in all_hosts.get_vars() and name not in manager.get_vars(play=task.get_play(), task=task):
        # By now, task.connection is that of the current item. The inherited one is a sentinel if nothing sets it.
        given = task.get_ds().get("connection") or task._get_parent_attribute("connection", omit=True)
        all_hosts.set_variable(name, given if isinstance(given, str) else context.CLIARGS["connection"])


def keep_remote_tmp(plugin: t.Any) -> None:
    """Keep Ansible from removing the task's temporary directory on the host."""
    plugin._connection._shell.tmpdir = None


def remove_remote_tmp(plugin: t.Any) -> None:
    """Remove the task's temporary directory on the host."""
    plugin._remove_tmp_path(plugin._connection._shell.tmpdir)


@contextlib.contextmanager
def hide_raw_output(plugin: t.Any) -> t.Iterator[None]:
    """Hide the module's raw output, which the ssh connection prints with -vvv."""
    play_context = plugin._connection._play_context
    before = play_context.no_log
    play_context.no_log = True
    try:
        yield
    finally:
        play_context.no_log = before


class ConnectionTimeout(BaseException):
    """The time limit has passed. Not an Exception, because connection plugins catch those and retry."""


@contextlib.contextmanager
def connection_time_limit(plugin: t.Any, seconds: int) -> t.Iterator[None]:
    """Raise ConnectionTimeout and drop the connection if the block takes too long. It uses SIGALRM, as the keyword timeout does."""

    def interrupt(*dummy: t.Any) -> None:
        raise ConnectionTimeout

    before = signal.signal(signal.SIGALRM, interrupt)
    signal.alarm(seconds)
    try:
        yield
    except ConnectionTimeout as interruption:
        for client in _clients(interruption):
            client.kill()
            client.wait()
        keep_remote_tmp(plugin)  # removing it would hang again
        plugin._connection.reset()
        raise
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, before)


class ConnectionInterrupted(BaseException):
    """The command is no longer waited for. Not an Exception, because connection plugins catch those and retry."""


@contextlib.contextmanager
def interrupted_when(condition: t.Callable[[], bool]) -> t.Iterator[None]:
    """Raise ConnectionInterrupted once the condition holds. The module sees that as the loss of the controller."""
    is_over = threading.Event()
    waiting_thread = threading.get_ident()

    def interrupt(*dummy: t.Any) -> None:
        if not is_over.is_set():
            raise ConnectionInterrupted

    def watch() -> None:
        while not is_over.wait(0.2):
            if condition():
                signal.pthread_kill(waiting_thread, signal.SIGUSR1)
                return

    watcher = threading.Thread(target=watch, daemon=True)
    before = signal.signal(signal.SIGUSR1, interrupt)
    watcher.start()
    try:
        yield
    except ConnectionInterrupted as interruption:
        for client in _clients(interruption):
            for pipe in filter(None, (client.stdout, client.stderr)):
                pipe.close()
            with contextlib.suppress(PermissionError):  # sudo, on the connection local
                client.terminate()
        raise
    finally:
        is_over.set()
        watcher.join()
        signal.signal(signal.SIGUSR1, before)


def _clients(interruption: BaseException) -> t.Iterator[subprocess.Popen[bytes]]:
    """Yield the process, such as ssh, that the connection plugin was waiting for.

    Ansible keeps it in a local variable only, and leaves it running after an exception. The list of child processes is no
    substitute: it has the tunnel and the repository server too, and does not give the pipes, whose closing ends sudo.
    """
    in_connection = False  # the frames before that are our callers, whose processes must stay
    for frame, dummy in traceback.walk_tb(interruption.__traceback__):
        in_connection = in_connection or isinstance(frame.f_locals.get("self"), ConnectionBase)
        if not in_connection:
            continue
        for value in list(frame.f_locals.values()):
            if isinstance(value, subprocess.Popen):
                yield value
