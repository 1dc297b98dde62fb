# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep an API call from starting a stopped engine on a damaged state directory.

With docker.service stopped and docker.socket active, any connection starts the engine. It then deletes a state
directory that has no node certificate, and cuts a damaged raft log short (docs/development/raft_store.md).
"""

from __future__ import annotations

import os
import typing as t

from .. import say
from ..errors import MissingLibrary, Refused, Unreachable
from ..file_names import DOCKER_STATE, RAFT
from ..host.activation import would_start_engine
from ..host.daemon import Daemon
from ..host.data_root import state_directory
from ..host.runner import Runner


class ActivationGuard:
    """Prevents a connection that would start the engine on a damaged state. `params` are the options of the module."""

    def __init__(self, run: Runner, params: t.Mapping[str, t.Any]) -> None:
        self._run = run
        self._params = params
        self._service = params.get("service_name") or "docker"
        self._objection = ""

    def __call__(self, attempted: str) -> None:
        """Raise Unreachable if the connection would start the engine on a state that is not known to be intact."""
        if not would_start_engine(self._run, self._service, self._params["docker_host"]):
            return
        self._objection = self._objection or self._find_objection()  # verifying a large raft store takes seconds
        if self._objection:
            socket = f"{self._service}.socket"
            stop = say.command("systemctl stop {}", socket)
            raise Unreachable(
                attempted,
                say.text("the engine is stopped, and was not started through {} because {}", socket, self._objection),
                say.text("Run '{}' so that nothing else starts it, then quorate.swarm.health", stop),
            )

    def _find_objection(self) -> str:
        from ..state.facts import read_state  # rarely needed, and it loads cryptography and the raft readers

        try:
            directory = state_directory(self._params, None, Daemon(self._run, service=self._service).definition)
            names = os.listdir(directory)
        except (FileNotFoundError, NotADirectoryError):
            return ""
        except Refused as error:
            return say.text("its state directory was not found ({})", error.cause)
        except OSError as error:
            return say.text("its state directory cannot be checked ({})", say.quoted(error.strerror))
        if DOCKER_STATE not in names:  # the engine does not touch the directory
            return ""
        facts = read_state(directory)
        if facts.docker_state.get("JoinInProgress") and facts.certificate is None and RAFT not in names:
            return ""  # a join that never succeeded leaves nothing to lose
        for problem in facts.problems:
            if not isinstance(problem, MissingLibrary):
                return say.text("of a problem with {}: {}", problem.details.get("path") or directory, problem.cause)
        return ""
