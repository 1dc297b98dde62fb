# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send modules so that a killed run leaves none of their options on a host. The options include keys and passwords."""

import contextlib
import hashlib
import re
import shlex
import typing as t
from pathlib import Path

from ansible import constants as C
from ansible.plugins.action import ActionBase

from ....module_utils.host.task_files import ARCHIVE_SECONDS, MODULE_SECONDS
from ....module_utils.message_json import unpack
from ..runtime.ansible_internals import keep_default_connection
from ..runtime.temporary_directories import create_temporary_directory

#: Run through sudo, it prints the rules of the login user. Ansible skips sudo if that is the wanted user already.
_LIST_RULES = 'test -z "$SUDO_USER" || sudo -l -U "$SUDO_USER"'
_RULE = re.compile(r"(?<![\w!])(!?)(requiretty|log_input|log_stdin|LOG_INPUT)\b")
#: Succeeds if a line arrives on a pipe. With RequestTTY force, ssh would turn a module into keystrokes.
_READ_LINE = 'test ! -t 0 && read line && test "$line" = piped'
_POLL_SECONDS = 2


class PrivateAction(ActionBase):
    """Base class of all actions that run a module.

    A module arrives on standard input wherever that works, whatever the user's setting. Otherwise it is a file, which
    the module deletes when it starts. If it never starts, a process on the host does that.
    """

    def run(self, tmp: t.Any = None, task_vars: t.Any = None) -> t.Any:
        if self._task.loop is not None:
            keep_default_connection(self._task)
        return super().run(tmp, task_vars)

    def _execute_module(self, *args: t.Any, **keywords: t.Any) -> t.Any:
        with self._pipelined_if_safe(keywords["task_vars"]):
            return unpack(super()._execute_module(*args, **keywords))

    def _make_tmp_path(self, remote_user: str | None = None) -> str:
        directory: str = super()._make_tmp_path(remote_user)
        if not self._is_local and not C.DEFAULT_KEEP_REMOTE_FILES:
            self._low_level_execute_command(expiry_command(directory), sudoable=False)
        return directory

    @property
    def _is_local(self) -> bool:
        return bool(self._connection.transport.rpartition(".")[2] == "local")

    @contextlib.contextmanager
    def _pipelined_if_safe(self, task_vars: t.Any) -> t.Iterator[None]:
        connection = self._connection
        if not connection.has_pipelining or not connection.has_option("pipelining"):
            yield
            return
        configured = connection.get_option("pipelining")
        connection.set_option("pipelining", self._remembered_choice(task_vars, is_configured=bool(configured)))
        try:
            yield
        finally:
            connection.set_option("pipelining", configured)

    def _remembered_choice(self, task_vars: t.Any, *, is_configured: bool) -> bool:
        """Whether to send modules to this host on standard input (pipelining). A host is asked once in a run."""
        become = self._connection.become
        if become and become.name != "sudo":  # other methods may log their input, or need a terminal
            return is_configured
        if not become and (is_configured or self._is_local):
            return True
        host = self._task.delegate_to or task_vars["inventory_hostname"]
        route = (host, self._get_remote_user(), become and become.get_option("become_user"), is_configured)
        note = Path(create_temporary_directory("pipelining"), hashlib.sha256(repr(route).encode()).hexdigest())
        with contextlib.suppress(FileNotFoundError):
            if known := note.read_text(encoding="ascii"):  # empty while another task writes it
                return known == "True"
        choice = self._ask_host(is_configured=is_configured)
        note.write_text(str(choice), encoding="ascii")
        return choice

    def _ask_host(self, *, is_configured: bool) -> bool:
        if self._connection.become:
            rules = self._low_level_execute_command(_LIST_RULES)
            if rules["rc"]:
                return is_configured
            if forbids_pipelining(rules["stdout"]):
                return False
        return is_configured or not self._low_level_execute_command(_READ_LINE, in_data=b"piped\n")["rc"]


def forbids_pipelining(listing: str) -> bool:
    """Whether, by the output of sudo -l, sudo needs a terminal or would write a module's options to its log.

    In the first paragraph, which has the user's defaults, the last mention of a flag counts. The others concern single commands.
    """
    defaults, dummy, of_commands = listing.replace("\r", "").strip().partition("\n\n")
    flags = {name: not negation for negation, name in _RULE.findall(defaults)}
    return any(flags.values()) or any(not negation for negation, dummy in _RULE.findall(of_commands))


def expiry_command(directory: str, lifetime: int = ARCHIVE_SECONDS) -> str:
    """Return a command that watches a task's temporary directory in the background, until Ansible removes it.

    It deletes a module that was never started, and after `lifetime` seconds the directory with any archive in it.
    """
    old_modules = f'find "$0" -name "Ansiball[Z]_*" -mmin +{MODULE_SECONDS // 60} -exec rm -f {{}} +'
    script = (
        f'n=0; while [ -d "$0" ] && [ $n -lt {lifetime} ]; do '
        f'{old_modules}; sleep {_POLL_SECONDS}; n=$((n + {_POLL_SECONDS})); done; rm -rf "$0"'
    )
    return f"(nohup sh -c {shlex.quote(script)} {shlex.quote(directory)} </dev/null >/dev/null 2>&1 &)"
