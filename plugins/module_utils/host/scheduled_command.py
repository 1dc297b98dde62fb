# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a command now, with the user and the environment that a systemd timer or cron would give it."""

from __future__ import annotations

import dataclasses
import glob
import os
import pwd
import re
import shlex
import tempfile
import typing as t
from pathlib import Path

from ..errors import Refused
from ..parsing.text import unquoted
from .runner import Runner

#: What pam_env reads for a cron job.
PAM_FILES = ("/etc/environment", "/etc/default/locale")
_ASSIGNMENT = re.compile(r"^[ \t]*(?:export[ \t]+)?([A-Za-z_]\w*)[ \t]*=(.*)$", re.MULTILINE)
_IN_DIRECTORY = 'exec </dev/null 2>&1; cd "$1" && shift && exec "$@"'


@dataclasses.dataclass(frozen=True)
class ScheduledCommand:
    """A command that is run as its schedule would run it.

    The methods return the exit status and the output. They raise Refused if the user or a path does not exist.
    """

    run: Runner
    user: str
    directory: str
    environment: t.Sequence[str]  #: NAME=VALUE
    environment_file: str = ""

    def by_systemd(self, command: t.Sequence[str]) -> tuple[int, str]:
        """Run the command as a transient service. The options --wait and --pipe would need D-Bus, which a timer does not."""
        self._account()
        self._require_path("schedule_directory", self.directory)
        self._require_path("schedule_environment_file", self.environment_file)
        with tempfile.NamedTemporaryFile(prefix="quorate-", dir=_runtime_directory()) as log:
            properties = ["Type=oneshot", f"User={self.user}", f"WorkingDirectory={self.directory}"]
            properties += [f"StandardOutput=file:{log.name}", "StandardError=inherit"]
            if self.environment_file:
                properties.append(f"EnvironmentFile={self.environment_file}")
            options = [f"--property={setting}" for setting in properties] + [
                f"--setenv={variable}" for variable in self.environment
            ]
            words = [word.replace("$", "$$") for word in command]
            status, dummy, error = self.run(["systemd-run", "--collect", *options, "--", *words])
            return status, log.read().decode(errors="replace") or error

    def by_cron(self, command: t.Sequence[str]) -> tuple[int, str]:
        """Run the command without a terminal, with the variables of crontab(5), of PAM and of the user's crontab."""
        account = self._account()
        self._require_path("schedule_directory", self.directory)
        is_other_user = account.pw_uid != os.geteuid()
        variables = {}
        for path in filter(os.path.isfile, PAM_FILES):
            variables.update(_assignments(Path(path).read_text(encoding="utf-8", errors="replace")))
        variables = {"PATH": "/usr/bin:/bin", **variables}
        variables.update(SHELL="/bin/sh", HOME=account.pw_dir, LOGNAME=self.user)
        variables.update(_assignments(self.run(["crontab", *(["-u", self.user] if is_other_user else []), "-l"])[1]))
        switch = ["setpriv", f"--reuid={account.pw_uid}", f"--regid={account.pw_gid}", "--init-groups"]
        # The variables of a crontab may be secret, so they are not arguments.
        with tempfile.NamedTemporaryFile("w", prefix="quorate-", dir=_runtime_directory(), encoding="utf-8") as script:
            script.writelines(f"export {name}={shlex.quote(value)}\n" for name, value in variables.items())
            script.write(_IN_DIRECTORY)
            script.flush()
            os.fchown(script.fileno(), account.pw_uid, -1)
            shell = ["env", "-i", "/bin/sh", script.name, self.directory, "env", *self.environment, *command]
            status, output, error = self.run(["setsid", "--wait", *(switch if is_other_user else []), *shell])
        return status, output + error

    def _account(self) -> pwd.struct_passwd:
        try:
            return pwd.getpwnam(self.user)
        except KeyError:
            raise Refused(
                "use schedule_user", f"there is no user {self.user}", "Create it, or choose another"
            ) from None

    @staticmethod
    def _require_path(variable: str, path: str) -> None:
        """Refuse a required path that does not exist.

        To systemd, a path that starts with a dash is optional, and that of an environment file may be a pattern.
        """
        if path.startswith("/") and not (os.path.exists(path) or glob.glob(path)):
            raise Refused(f"use {variable}", f"{path} does not exist", "Create it, or correct the path")


def _assignments(text: str) -> dict[str, str]:
    return {name: unquoted(value) for name, value in _ASSIGNMENT.findall(text)}


def _runtime_directory() -> str | None:
    """Return the parent directory for the temporary files of the service.

    The temporary directory of root may be closed to other users and to systemd.
    """
    return "/run" if os.access("/run", os.W_OK) else None
