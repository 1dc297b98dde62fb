# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the patterns of the paths that a copy of data leaves out. docs/backups/data_backups.md has the syntax.

The syntax is a subset of restic's, so that restic and this file agree on every path.
"""

from __future__ import annotations

import dataclasses
import itertools
import re
import typing as t

from ..errors import Refused

_ANY_DEPTH = "**"
#: An escaped character, a class, or any other character.
_TOKEN = re.compile(r"\\.|\[\^?(?:\w-\w|[\w.])+\]|[^\\\[\0]", re.DOTALL)
_MOST_DEPTH_WILDCARDS = 4


def literal(path: str) -> str:
    """Escape a path as an exclude pattern that matches only that path."""
    return re.sub(r"([*?\[\\])", r"\\\1", path)


def _names_of(path: str) -> list[str]:
    return [name for name in path.split("/") if name not in ("", ".")]


@dataclasses.dataclass(frozen=True)
class Pattern:
    """Matches paths from the root of a tree, name by name. A directory that matches is excluded with its content."""

    parts: tuple[str, ...]

    @classmethod
    def parse(cls, text: str) -> Pattern:
        """Parse a pattern. Without a leading slash, it matches at any depth. Raises Refused."""
        parts = [] if text.startswith("/") else [_ANY_DEPTH]
        for name in _names_of(text):
            if name != _ANY_DEPTH or parts[-1:] != [_ANY_DEPTH]:
                parts.append(name)
        if parts[-1:] == [_ANY_DEPTH]:
            parts[-1] = "*"
        pattern = cls(tuple(parts))
        if problem := pattern._problem(text):
            remedy = "Write patterns such as cache, *.log or /data/tmp/*"
            raise Refused("exclude paths", f"the pattern {text!r} {problem}", remedy)
        return pattern

    def _problem(self, text: str) -> str:
        if text.startswith("!"):
            return "is negated, which is not supported"
        if text.startswith("./") or ".." in self.parts:
            return "has . or .. as a directory"
        if self.is_everything:
            return "excludes everything"
        if self.parts[1:].count(_ANY_DEPTH) > _MOST_DEPTH_WILDCARDS:
            return f"has ** more than {_MOST_DEPTH_WILDCARDS} times"
        try:
            re.compile(self.expression)
        except re.error:
            return "has a range that runs backwards"
        if any(_TOKEN.sub("", part) for part in self.parts):
            return "has a backslash at the end of a name, or a class that is not like [a-z0-9] or [^a-z]"
        return ""

    def __str__(self) -> str:
        if self.is_anchored or self.parts[1].startswith("!"):
            return "/" + "/".join(self.parts)
        return "/".join(self.parts[1:])

    @property
    def is_anchored(self) -> bool:
        return self.parts[:1] != (_ANY_DEPTH,)

    @property
    def is_everything(self) -> bool:
        names = [part for part in self.parts if part != _ANY_DEPTH]
        return not names or (len(names) == 1 and re.fullmatch(r"\*+\??\**|\?\*+", names[0]) is not None)

    @property
    def expression(self) -> str:
        """The regular expression for the relative paths that match, each with a slash at its end."""
        return "".join("(?:[^/]+/)*" if part == _ANY_DEPTH else f"{_expression(part)}/" for part in self.parts)

    def within(self, directory: str) -> list[Pattern]:
        """Return the equivalent patterns relative to a subdirectory; empty if nothing in it can match."""
        found = [self]
        for name in _names_of(directory):
            found = list(dict.fromkeys(rest for pattern in found for rest in pattern._after(name)))
        return found

    def _after(self, name: str) -> list[Pattern]:
        if not self.parts:
            return [self]
        rest = Pattern(self.parts[1:])
        if not self.is_anchored:
            return [self, *rest._after(name)]
        return [rest] if re.fullmatch(_expression(self.parts[0]), name) else []

    def under(self, directory: str) -> Pattern:
        """Return the equivalent pattern for a larger tree, in which the pattern's own root is this directory."""
        return Pattern((*_names_of(literal(directory)), *self.parts))

    def for_restic(self, root: str) -> list[str]:
        """Return the equivalent restic patterns.

        restic misses paths where several ** match nothing (internal/filter, match), so variants without each ** are added.
        """
        choices = [(part, "") if part == _ANY_DEPTH else (part,) for part in self.under(root).parts]
        return ["/" + "/".join(filter(None, parts)) for parts in itertools.product(*choices)]


def _expression(name: str) -> str:
    def translated(token: str) -> str:
        if token.startswith("["):
            return token.replace("[^", "[^/")
        return {"*": "[^/]*", "?": "[^/]"}.get(token) or re.escape(token[-1])

    return "".join(map(translated, _TOKEN.findall(name)))


class Excludes:
    """The exclude patterns of one tree. Raises Refused."""

    def __init__(self, texts: t.Iterable[str] = ()) -> None:
        self.patterns = [Pattern.parse(text) for text in texts]
        self._expression = re.compile("|".join(pattern.expression for pattern in self.patterns))

    def __bool__(self) -> bool:
        return bool(self.patterns)

    def __contains__(self, relative_path: object) -> bool:
        """Whether a path, or a directory above it, is excluded."""
        return bool(self.patterns) and self._expression.match(f"{relative_path}/") is not None


NOTHING = Excludes()
