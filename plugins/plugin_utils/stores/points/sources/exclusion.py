# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide which paths each copy leaves out. Pure.

Patterns are translated to the root of the copy. One that is invalid or disputed is not applied, so the copy has more.
"""

import posixpath
import re
import typing as t

from .....module_utils import say
from .....module_utils.engine.services.storage import BACKUP, is_named
from .....module_utils.errors import Refused
from .....module_utils.parsing.excludes import Pattern
from ..point.manifest import Use
from .settings import ServiceSettings
from .swarm_data import DataItem, SwarmData

_VARIABLE = "swarm_data_exclude"
_OF_VOLUME = re.compile(r"(?:volume/)?([^/:\\]+):(.*)", re.DOTALL)
_DISPOSE = "To skip all of it, list it in swarm_disposable_volumes"


class _ExcludeEntry(t.NamedTuple):
    """An entry of swarm_data_exclude."""

    text: str
    volume: str  #: empty if it names none
    pattern: Pattern

    @classmethod
    def parse(cls, text: str) -> _ExcludeEntry:
        match = _OF_VOLUME.fullmatch(text)
        return cls(text, match[1], Pattern.parse(match[2].strip())) if match else cls(text, "", Pattern.parse(text))

    @property
    def is_general(self) -> bool:
        return not self.volume and not self.pattern.is_anchored

    def patterns_for(self, item: DataItem) -> list[Pattern]:
        if self.volume:
            return [self.pattern] if item.data.kind == "volume" and is_named(item.data.source, [self.volume]) else []
        if self.is_general:
            return [self.pattern]
        roots = (path for path in (item.data.source, item.path) if path.startswith("/"))
        return [pattern for root in roots for pattern in self.pattern.within(root)]


class Exclusion:
    """The exclude patterns for the copies of one swarm.

    Attributes:
        notes: The patterns that are not applied.
        failures: Those that are invalid.
    """

    def __init__(self, swarm: SwarmData, settings: t.Mapping[str, ServiceSettings], entries: t.Iterable[str]) -> None:
        self._swarm = swarm
        self._settings = settings
        self._of_services: dict[str, list[Pattern]] = {}
        self._entries: list[_ExcludeEntry] = []
        self.notes: list[str] = []
        self.failures: list[str] = []
        for text in entries:
            try:
                self._entries.append(_ExcludeEntry.parse(text))
            except Refused as error:
                self.failures.append(str(Refused(f"use {text} in {_VARIABLE}", error.cause, error.remedy)))
        for entry in self._entries:
            if not any(map(entry.patterns_for, swarm.items)):
                self.notes.append(f"{entry.text} in {_VARIABLE} names no volume, and no path inside a bind mount")

    def patterns(self, item: DataItem, parts: t.Sequence[DataItem], containers: t.Collection[str]) -> list[str]:
        """Return the exclude patterns to apply when the files of a volume or path are copied.

        Args:
            parts: The items whose files that copy stands for, including the item itself.
            containers: The standalone containers that can write to them.
        """
        applied = self._of_inventory(item)
        mounts = [(use, _directory_of(use, part, item)) for part in parts for use in part.uses]
        wishes = {pattern: use.service for use, directory in mounts for pattern in self._of_mount(use, directory)}
        for pattern, service in wishes.items():
            others = {f"service {use.service}" for use, directory in mounts if self._needs(use, directory, pattern)}
            others.update(f"container {name}" for name in containers)
            if not others:
                applied.add(pattern)
            elif pattern not in applied:
                note = say.text(
                    t"{item} is copied with {pattern}, which {service} excludes, because {', '.join(sorted(others))} "
                    t"may need it. Give each service that pattern, or add it to {_VARIABLE}"
                )
                self.notes.append(note)
        return sorted(map(str, applied))

    def note_dump(self, item: DataItem) -> None:
        """Add a note that the exclude patterns of a dumped item have no effect."""
        patterns = self._of_inventory(item).union(*(self._of_mount(use, use.subpath) for use in item.writers))
        if patterns:
            self.notes.append(
                say.text(t"{item} is dumped, so {', '.join(sorted(map(str, patterns)))} is not excluded from it")
            )

    def _of_inventory(self, item: DataItem) -> set[Pattern]:
        """Return the patterns of swarm_data_exclude for an item.

        General patterns do not apply to databases, whose files are copied when a dump is impossible.
        """
        is_database = any(self._settings[use.service].method == "dump" for use in item.writers)
        found: set[Pattern] = set()
        for entry in self._entries:
            patterns = entry.patterns_for(item)
            if any(pattern.is_everything for pattern in patterns):
                self.notes.append(say.text(t"{item} is selected, so it is copied despite {entry.text} in {_VARIABLE}"))
            elif not (entry.is_general and is_database):
                found.update(patterns)
        return found

    def _of_mount(self, use: Use, directory: str) -> list[Pattern]:
        """Return a service's exclude patterns for one mount, translated to the `directory` of the copy that it mounts."""
        own = (translated for pattern in self._of_service(use.service) for translated in _in_mount(pattern, use.target))
        return [pattern.under(directory) for pattern in own]

    def _needs(self, use: Use, directory: str, pattern: Pattern) -> bool:
        """Whether a pattern would exclude a service's mounted directory, or files that the service writes and does not exclude."""
        reaching = pattern.within(directory)
        if use.read_only:
            return any(not inner.parts for inner in reaching)
        own = self._of_mount(use, "")
        return not all(_is_implied(inner, own) for inner in reaching)

    def _of_service(self, name: str) -> list[Pattern]:
        if name not in self._of_services:
            self._of_services[name] = []
            for text in self._settings[name].exclude:
                try:
                    self._of_services[name].append(self._checked(name, text))
                except Refused as error:
                    attempted = f"use the setting exclude of service {name} ({BACKUP}.exclude, or swarm_data_services)"
                    self.failures.append(str(Refused(attempted, error.cause, error.remedy)))
        return self._of_services[name]

    def _checked(self, name: str, text: str) -> Pattern:
        pattern = Pattern.parse(text)
        targets = [mount["Target"] for mount in self._swarm.services[name].mounts]
        if not any(_in_mount(pattern, target) for target in targets):
            cause = f"{text} is in none of its mounts ({', '.join(targets)})"
            raise Refused("exclude paths", cause, "Give the path in the container, or omit the leading slash")
        for target in targets:
            if any(translated.is_everything for translated in _in_mount(pattern, target)):
                raise Refused("exclude paths", f"{text} excludes everything in its mount {target}", _DISPOSE)
        return pattern


def _in_mount(pattern: Pattern, target: str) -> list[Pattern]:
    """Translate a pattern to the root of a mount.

    The names above a mount never count for a relative pattern: `data` does not exclude a volume at /data.
    """
    return pattern.within(target) if pattern.is_anchored else [pattern]


def _is_implied(pattern: Pattern, others: t.Iterable[Pattern]) -> bool:
    """Whether another pattern equals this pattern, or matches its last path components at any depth."""
    return any(
        other == pattern or (not other.is_anchored and pattern.parts[1 - len(other.parts) :] == other.parts[1:])
        for other in others
    )


def _directory_of(use: Use, part: DataItem, item: DataItem) -> str:
    """Return the directory of an item that a mount of one of its parts shows."""
    below = part.remote[len(item.remote) :] if item.remote else part.path[len(item.path) :]
    return posixpath.join(below, use.subpath)
