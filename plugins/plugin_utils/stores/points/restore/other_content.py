# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let the user choose between the backup and other content that a host has at its destination. Pure."""

import dataclasses
import enum
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import LocalData
from .....module_utils.errors import Refused
from .....module_utils.listing import abridged, counted, size_text
from .....module_utils.parsing.object_names import names_of
from .....module_utils.results.data_restore import ContentSummary, OtherContent
from ....framework.planning.plan import Play
from ....framework.planning.repetition import repetition
from ..point.manifest import Point
from ..sources.settings import Selector
from .commands import restore_data_command

_TAKE = "swarm_data_take_backup"
_KEEP = "swarm_data_keep_content"


class _Exactness(enum.IntEnum):
    """How exactly an entry of the user's choice names some data."""

    NONE = 0
    ALL = 1
    GROUP = 2  #: by its stack, its service, or a path above it
    NAME = 3


@dataclasses.dataclass(frozen=True)
class UndecidedData:
    """Data that is not restored over other content, because the user has not chosen, or because containers use it."""

    host: str
    data: LocalData
    content: OtherContent
    services: list[str]
    point: str  #: the ID of the recovery point with its copy

    def __str__(self) -> str:
        subject = f"{self.data} of {', '.join(self.services)}" if self.services else str(self.data)
        text = (
            f"{self.host}: {subject} has other content than its backup, and is NOT restored until you choose. "
            f"On the host: {_side(self.content.present)}. In the backup: {_side(self.content.backup)}."
        )
        if self.content.outdated_since:
            text += (
                f" The content has missed the backups since {self.content.outdated_since}, so it is probably OLDER, such "
                "as a disk snapshot. A service that has started on it makes its newest change look recent."
            )
        if self.content.may_be_newer:
            text += (
                " The content is a copy of the backed-up data, and has missed no backup. It may be NEWER, as after a move "
                "of the data root, or incomplete. So only its exact name takes the backup."
            )
        return text

    def stopping_advice(self, cluster_id: str) -> str:
        """Return the advice to stop the containers that use the content, before the backup replaces it."""
        return say.text(
            t"{self.host}: before you take the backup of {self.data}, stop {abridged(self.content.containers)}. "
            t"In a running swarm, this command stops the services for you: "
            t"{backup_command([self.data], self.point, cluster_id)}"
        )


class ContentChoice:
    """The user's choices between the backup and other content on a host. Raises Refused for an invalid entry."""

    def __init__(self, play: Play) -> None:
        self._play = play
        self._selectors = {
            _TAKE: Selector.parse(play.shared.swarm_data_take_backup, _TAKE),
            _KEEP: Selector.parse(play.shared.swarm_data_keep_content, _KEEP),
        }

    def option_for(
        self, point: Point, data: t.Sequence[LocalData], services: t.Iterable[str], *, is_prescribed: bool = False
    ) -> str:
        """Decide a snapshot's option other_content: whether it replaces that content. The more exact entry wins; a tie raises Refused.

        Args:
            is_prescribed: Whether swarm_data_points has chosen the snapshot.
        """
        names = [name for service in services for name in names_of("services", service, point.services[service].stack)]

        def exactness(selector: Selector) -> _Exactness:
            if selector.is_all:
                return _Exactness.ALL
            if any(selector.text == part.selector for part in data):
                return _Exactness.NAME
            is_included = selector.selects_service(names) or any(map(selector.names_data, data))
            return _Exactness.GROUP if is_included else _Exactness.NONE

        take = max(map(exactness, self._selectors[_TAKE]), default=_Exactness.NONE)
        keep = max(map(exactness, self._selectors[_KEEP]), default=_Exactness.NONE)
        if is_prescribed:
            if keep > _Exactness.ALL:
                raise _contradiction(data, "swarm_data_points")
            return "replace"
        if take > keep:
            return "set_aside" if take is _Exactness.NAME else "set_aside_unrelated"
        if keep > take:
            return "keep"
        if take:
            raise _contradiction(data, _TAKE)
        return "fail"

    def takes_by_name(self, data: LocalData) -> bool:
        """Whether the user has asked for the backup of exactly this volume or path."""
        return any(selector.text == data.selector for selector in self._selectors[_TAKE])

    def offers(self, undecided: t.Sequence[UndecidedData], operation: str, cluster_id: str) -> list[str]:
        """Return the advice and the commands that finish a restore or replay, one for each choice."""
        if not undecided:
            return []
        entries = list(dict.fromkeys(found.data.selector for found in undecided))
        lines = [
            say.text(t"To take the backup and set the content aside, {self._command(_TAKE, entries, operation)}"),
            say.text(t"To keep the content and go without the backup, {self._command(_KEEP, entries, operation)}"),
        ]
        if not all(found.content.outdated_since for found in undecided):
            lines.append(
                "Keep the content if it is your own newer data, such as files that you have carried over in full."
            )
        if len(entries) > 1:
            lines.append("To choose for each of them, divide the names between the two variables.")
        for found in undecided:
            # Only a restore stops the services on such content.
            if found.content.containers and not (found.content.can_wait and operation == "restore"):
                lines.append(found.stopping_advice(cluster_id))
        return lines

    def _command(self, variable: str, entries: t.Iterable[str], operation: str) -> str:
        """Say how to repeat the run with these entries added to a variable. Only an unconfirmed plan offers a confirmed command."""
        play = self._play
        variables: dict[str, object] = {
            variable: [*(selector.text for selector in self._selectors[variable]), *entries]
        }
        withdrawn = []
        if not play.options.get("confirmed"):
            variables[f"{operation}_confirmed"] = "true"
        elif not play.check:
            withdrawn.append(f"{operation}_confirmed")
            if play.options.get("replace_state"):  # this run replaces it
                withdrawn.append(f"{operation}_replace_state")
        return repetition(play, variables, withdrawn)


def backup_command(data: t.Iterable[LocalData], point: str, cluster_id: str) -> str:
    """Return the command that plans to replace these volumes and paths by their copies in a point."""
    return restore_data_command(data, {"swarm_recovery_point": point, "swarm_archive_cluster_id": cluster_id})


def _contradiction(data: t.Sequence[LocalData], variable: str) -> Refused:
    remedy = f"Give {data[0].selector} in only one of them"
    return Refused(f"restore {', '.join(map(str, data))}", f"both {variable} and {_KEEP} name it", remedy)


def _side(summary: ContentSummary) -> str:
    if summary.files is None:
        return f"a dump of {size_text(summary.size)}, made {summary.newest}"
    if not summary.files:
        return "no files"
    return f"{counted(summary.files, 'file')}, {size_text(summary.size)}, newest change {summary.newest}"
