# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How an operation declares its planning phases, and the registered results that each of them reads."""

import dataclasses
import enum
import typing as t

from .plan import Plan, Play
from .swarms import with_their_swarms


class Scope(enum.Enum):
    """The hosts that a phase plans for."""

    PLAY = enum.auto()  #: all hosts of the play; the task needs run_once
    HOST = enum.auto()  #: the host that runs the task
    #: The host that runs the task, which reaches the other managers by delegation and needs their inventory variables.
    DELEGATING_HOST = enum.auto()


@dataclasses.dataclass(frozen=True)
class Subject:
    """Finds the one swarm that an operation works on. All phases and steps get its settings, on which its hosts must agree."""

    hosts: t.Callable[[Play], t.Iterable[str]]  #: finds none, or raises SwarmError, while the swarm is unknown
    inputs: t.Sequence[str] = ()  #: the registered results that this reads

    @classmethod
    def of_managers(cls, info: str) -> Subject:
        """Return the subject that selects the swarm of the play's managers. The workers' group may serve several swarms."""
        return cls(
            lambda play: with_their_swarms(play.infos, play.members("swarm_managers_group") or play.hosts), [info]
        )


#: The subject of an operation that accepts only one swarm in its play.
WHOLE_PLAY = Subject(lambda play: play.hosts)
#: Instead of a subject: the phases take the settings of each swarm or host from Play.adopt_settings().
EACH_SWARM = None


@dataclasses.dataclass(frozen=True)
class PlannerPhase:
    """A phase and its inputs. Each input has the name under which a role registers it."""

    decide: t.Callable[[Play], Plan]
    required: t.Sequence[str] = ()  #: always registered before the phase, if only as skipped
    optional: t.Sequence[str] = ()  #: registered by tasks that the role does not always include
    #: Read by code that the phase shares with others, but not meant for it. They read as skipped, even if an earlier
    #: role of the play has left a result.
    ignored: t.Sequence[str] = ()
    scope: Scope = Scope.PLAY
    #: The entry points of the role swarm whose variables it needs, besides main. They may be in a vault.
    settings: t.Sequence[str] = ()
    compared: t.Sequence[str] = ()  #: more entry points, which only the steps use. They are read to compare the hosts
    subject: Subject | None = WHOLE_PLAY

    @property
    def inputs(self) -> list[str]:
        return [*self.required, *self.optional]


class Planner:
    """The phases of one operation, by name. Each planner.py in operations/ has one, called PLANNER.

    Args:
        settings: The entry points of the role swarm whose variables all phases need, besides main.
        subject: Whose settings apply.
    """

    def __init__(self, *, settings: t.Sequence[str] = (), subject: Subject | None = WHOLE_PLAY) -> None:
        self._subject = subject
        self._settings = settings
        self.phases: dict[str, PlannerPhase] = {}

    def add(self, name: str, phase: PlannerPhase) -> None:
        """Declare a phase whose function is defined elsewhere."""
        self.phases[name] = dataclasses.replace(
            phase, settings=[*self._settings, *phase.settings], subject=self._subject
        )

    def phase[Decide: t.Callable[[Play], Plan]](
        self,
        *,
        required: t.Sequence[str] = (),
        optional: t.Sequence[str] = (),
        ignored: t.Sequence[str] = (),
        scope: Scope = Scope.PLAY,
        settings: t.Sequence[str] = (),
        compared: t.Sequence[str] = (),
    ) -> t.Callable[[Decide], Decide]:
        """Return a decorator that declares a function as the phase of the same name. PlannerPhase has the arguments."""

        def declare(decide: Decide) -> Decide:
            self.add(decide.__name__, PlannerPhase(decide, required, optional, ignored, scope, settings, compared))
            return decide

        return declare


def short_name(operation: str, registered: str) -> str:
    """Return the name by which a planner reads a result: "info" for __backup_info, and for __swarm_info."""
    return registered.removeprefix("__").removeprefix(f"{operation}_").removeprefix("swarm_")
