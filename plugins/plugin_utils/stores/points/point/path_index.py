# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the items whose paths overlap a path, without comparing all pairs. Pure."""

import collections
import posixpath
import typing as t


class PathIndex[T]:
    """An index of items by their absolute, normalized paths. An item without a path is never found."""

    def __init__(self, items: t.Iterable[tuple[str, T]]) -> None:
        self._at: dict[str, list[T]] = collections.defaultdict(list)
        self._below: dict[str, list[T]] = collections.defaultdict(list)
        for path, item in items:
            if path:
                self._at[path].append(item)
            for parent in _parents(path):
                self._below[parent].append(item)

    def at(self, path: str) -> list[T]:
        return self._at.get(path, [])

    def below(self, path: str) -> list[T]:
        return self._below.get(path, [])

    def above(self, path: str) -> list[T]:
        return [item for parent in _parents(path) for item in self.at(parent)]

    def overlapping(self, path: str) -> list[T]:
        return [*self.above(path), *self.at(path), *self.below(path)]


def _parents(path: str) -> t.Iterator[str]:
    while (parent := posixpath.dirname(path)) not in (path, ""):
        yield parent
        path = parent
