# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy data while every container that can write to it is paused.

The copy is what a power failure would leave, which databases recover from. Nothing here uses the network.
"""

from __future__ import annotations

import contextlib
import math
import time
import typing as t

from ... import say
from ...data.containers.docker_command import DockerCommand
from ...data.containers.freezer import Freezer
from ...data.files import trees
from ...data.volumes.locations import Location, containers_using, name_of
from ...encoding import Json
from ...errors import CopyFailed, DaemonFailed, EngineError, SwarmError, Unsettled
from ...host.critical import uninterrupted
from ...module import Host
from ...results.data_backup import PauseSpan
from ...wait import watch
from .local_copy import LocalCopy

LIVE_LABEL = say.literal("quorate.swarm.backup.method=live")
#: Ends the remedy for a copy that does not fit into a pause, or onto the disk.
WAYS_OUT = (
    "use a recipe or a dump command, exclude the busy files, move the data to a file system with reflinks such as XFS, or "
    "accept an inconsistent copy with the label " + LIVE_LABEL
)
_ATTEMPTS = 3
#: A service in a crash loop often prevents the copy from beginning. Such a try costs little, so it has its own limit.
_TRIES_TO_PAUSE = 6
#: Seconds beyond the pause limit after which the dead man's switch takes this process for frozen.
_FROZEN_AFTER = 15
#: Seconds after which an engine that does not describe a paused container is taken for deadlocked, for each attempt.
_PATIENCE = (1, 1, 1, 1, 2, 2, 4, 8)


class _Disturbed(CopyFailed):
    """A container could not be paused, or started, stopped or was resumed during the copy."""


class _NotPaused(_Disturbed):
    """A container could not be paused or started meanwhile, before anything was copied."""


class Pause:
    """Makes consistent copies on one host.

    Attributes:
        spans: The pauses so far.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        self._engine = host.engine
        self._limit = host.params["pause_limit"]
        self._was_healthy: dict[str, str] = {}  # names by ID
        self._freezers: dict[str, Freezer | None] = {}
        self.spans: list[PauseSpan] = []

    def copy(self, targets: t.Sequence[LocalCopy], *, timeout: float) -> list[bytes | None]:
        """Pause the containers that write to these locations, and copy each location to its path.

        Returns for each the path of an entry that has changed nevertheless, as a process of the host can cause, or None.

        `timeout` has the seconds for a copy during which nothing is paused.

        Raises:
            CopyFailed: The copy failed, took too long or was disturbed repeatedly. Nothing is paused any more.
            Refused: The free space fell to the reserve. Nothing is paused any more.
            DaemonFailed: A container is still paused. The dead man's switch unpauses it when this process ends.
        """
        for dummy in range(_ATTEMPTS - 1):
            with contextlib.suppress(_Disturbed):
                return self._attempt(targets, timeout)
            for target in targets:
                trees.remove_tree(target.path)
            time.sleep(2)
        return self._attempt(targets, timeout)

    def running_writers(self, locations: t.Sequence[Location]) -> list[Json]:
        """Return the containers that a copy of these locations would pause."""
        return [
            container
            for container in containers_using(self._engine, locations, writers=True)
            if container["State"] == "running"
        ]

    def unhealthy(self, timeout: float) -> list[str]:
        """Wait until the containers that were healthy before their pause are healthy again. Returns the others' names.

        Swarm does not replace a task that stays unhealthy after a pause (docs/development/swarm_behaviour.md, Pause).
        """

        def look() -> list[str]:
            return [
                name
                for container_id, name in self._was_healthy.items()
                if _health(self._state(container_id)) == "unhealthy"
            ]

        return watch(look, lambda names: not names, first=[], timeout=timeout)

    def _attempt(self, targets: t.Sequence[LocalCopy], timeout: float) -> list[bytes | None]:
        for dummy in range(_TRIES_TO_PAUSE - 1):
            with contextlib.suppress(_NotPaused):
                return self._pause_and_copy(targets, timeout)
            time.sleep(0.3)
        return self._pause_and_copy(targets, timeout)

    def _pause_and_copy(self, targets: t.Sequence[LocalCopy], timeout: float) -> list[bytes | None]:
        locations = [target.location for target in targets]
        attempted = f"copy {', '.join(map(str, locations))}"
        running = self.running_writers(locations)
        with self._keep_paused(running, attempted, timeout) as deadline:
            before = self._states(locations)
            if any(status in ("running", "restarting") for status, dummy in before.values()):
                raise _disturbed(attempted, _NotPaused)
            since = time.time_ns()
            try:
                for target in targets:
                    target.make(attempted=attempted, timeout=deadline - time.monotonic())
            except CopyFailed as error:
                if error.details.get("expired") and running:
                    remedy = say.text("Raise {}, {}", say.option("pause_limit"), WAYS_OUT)
                    raise CopyFailed(attempted, f"the pause limit of {self._limit} s was reached", remedy) from None
                self._require_undisturbed(locations, before, attempted)
                raise
            changed = [target.changed_entry(since, deadline) for target in targets]
            self._require_undisturbed(locations, before, attempted)
        return changed

    def _require_undisturbed(
        self, locations: t.Sequence[Location], before: t.Mapping[str, tuple[str, str]], attempted: str
    ) -> None:
        after = self._states(locations)
        paused = {container_id for container_id, (status, dummy) in before.items() if status == "paused"}
        if not paused <= after.keys() or not after.items() <= before.items():
            raise _disturbed(attempted)

    @contextlib.contextmanager
    def _keep_paused(self, containers: t.Sequence[Json], attempted: str, timeout: float) -> t.Iterator[float]:
        """Pause containers, and yield the time by which they must run again."""
        if not containers:
            yield time.monotonic() + timeout
            return
        for container in containers:
            state = self._state(container["Id"])
            self._freezers[container["Id"]] = Freezer.of(container["Id"], state.get("Pid", 0))
            if _health(state) == "healthy":
                self._was_healthy[container["Id"]] = name_of(container)
        docker = DockerCommand(self._host.params)
        undo = [docker.unpause_command(container["Id"], self._freezers[container["Id"]]) for container in containers]
        seconds = math.ceil((self._limit + _FROZEN_AFTER) / 3) if self._host.params["dead_man_timeout"] else 0
        self._host.daemon.arm(seconds=seconds, undo=undo)
        began = time.monotonic()
        with uninterrupted():
            try:
                for container in containers:
                    self._pause(container, attempted)
                yield began + self._limit
            finally:
                self._unpause(containers)
                seconds_paused = round(time.monotonic() - began, 3)
                self.spans.append(PauseSpan(sorted(map(name_of, containers)), time.time(), seconds_paused))
                self._host.daemon.release()

    def _pause(self, container: Json, attempted: str) -> None:
        try:
            self._engine.call("POST", f"/containers/{container['Id']}/pause", attempted="pause a container")
        except EngineError as error:
            if self._paused_state(container["Id"]).get("Status") != "running":
                raise _disturbed(attempted, _NotPaused) from None
            cause = say.text("the engine could not pause {} ({})", name_of(container), error.cause)
            raise _Disturbed(attempted, cause, "Run again, or use a dump command") from error
        self._paused_state(container["Id"])

    def _paused_state(self, container_id: str) -> Json:
        """Return the state of a container that may be paused. An engine that answers this request can also unpause it.

        If it does not answer, the container is thawed until its pending exec processes have started.
        """
        freezer = self._freezers[container_id]
        if freezer is not None:
            for patience in _PATIENCE:
                with contextlib.suppress(Unsettled):
                    return self._state(container_id, timeout=patience)
                freezer.thaw()
                if self._state(container_id).get("Paused"):
                    freezer.freeze()
        return self._state(container_id)

    def _unpause(self, containers: t.Iterable[Json]) -> None:
        failures = []
        for container in containers:
            try:
                if self._paused_state(container["Id"]).get("Paused"):
                    self._engine.call("POST", f"/containers/{container['Id']}/unpause", attempted="unpause it")
            except SwarmError as error:
                failures.append(say.text("{}: {}", name_of(container), error))
        if failures:
            remedy = "The host tries again by itself. Check with: " + say.command("docker ps --filter status=paused")
            raise DaemonFailed("unpause all containers", say.join(" ", failures), remedy)

    def _states(self, locations: t.Sequence[Location]) -> dict[str, tuple[str, str]]:
        """Return the status and the start time of each writer that has ever run, by ID."""
        writers = containers_using(self._engine, locations, writers=True)
        states = {container["Id"]: self._state(container["Id"]) for container in writers}
        started = {
            container_id: state for container_id, state in states.items() if state.get("Status", "created") != "created"
        }
        return {container_id: (state["Status"], state["StartedAt"]) for container_id, state in started.items()}

    def _state(self, container_id: str, timeout: float | None = None) -> Json:
        """Return the state of a container; empty if it has been removed."""
        path = f"/containers/{container_id}/json"
        try:
            return dict(self._engine.call("GET", path, attempted="inspect a container", timeout=timeout)["State"])
        except EngineError as error:
            if error.details.get("status") != 404:
                raise
            return {}


def _health(state: Json) -> str:
    return str((state.get("Health") or {}).get("Status", "")) if state.get("Running") else ""


def _disturbed(attempted: str, kind: type[_Disturbed] = _Disturbed) -> _Disturbed:
    cause = f"a container that uses the data started or stopped during each of {_ATTEMPTS} attempts"
    return kind(attempted, cause, "Run again when the service is stable")
