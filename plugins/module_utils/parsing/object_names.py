# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse names of swarm objects, such as `secret/db-password`, and match them with the objects that exist."""

from __future__ import annotations

import dataclasses
import difflib
import fnmatch
import re
import typing as t

from ..errors import Refused
from .lists import parse_list
from .text import unquoted

KINDS = ("cluster", "config", "network", "node", "secret", "service", "volume", "stack")
_FORM = f"Write KIND/NAME, such as secret/db-password; the kinds are {', '.join(KINDS)}"


@dataclasses.dataclass(frozen=True, order=True)
class ObjectName:
    """One object, or a selection of objects.

    Attributes:
        kind: One of KINDS; empty if the user gave none.
        name: A name or a shell pattern; empty for all objects of the kind.
    """

    kind: str
    name: str

    def __str__(self) -> str:
        return "/".join(part for part in (self.kind, self.name) if part)

    def selects(self, other: ObjectName, *, ignore_case: bool = False) -> bool:
        name = other.name
        pattern = self.name or "*"
        if ignore_case:
            name = name.lower()
            pattern = pattern.lower()
        return self.kind in ("", other.kind) and fnmatch.fnmatchcase(name, pattern)


def parse_object_name(value: object) -> ObjectName:
    """Parse `KIND/NAME`, `KIND:NAME`, `KIND NAME`, `KIND` or `NAME`. The kind may be a plural, in any letter case.

    Raises:
        Refused: It is empty, more than one name, or of an unknown kind.
    """
    text = unquoted(value)
    attempted = f"parse the object name {text!r}"
    match = re.fullmatch(r"([^\s/:,]+)(?:(?:\s*[/:]\s*|\s+)([^\s,]*))?", text)
    if match is None:
        raise Refused(attempted, "it is not the name of one object", _FORM)
    first, name = match.groups()
    if _kind(first):
        return ObjectName(_kind(first), name or "")
    if name is not None:
        raise Refused(attempted, f"{first!r} is not a kind of object", _FORM)
    return ObjectName("", first)


def parse_object_names(value: object) -> list[ObjectName]:
    """Parse a list of names. Blanks separate them too, but `secret x` is one secret, as our own output prints it."""
    names = []
    for item in parse_list(value):
        for part in parse_list(str(item)):
            words = str(part).split()
            while words:
                text = words.pop(0)
                while words and _belongs_to(text, words[0]):
                    text += " " + words.pop(0)
                names.append(parse_object_name(text))
    return list(dict.fromkeys(names))


def _kind(word: str) -> str:
    return next((kind for kind in KINDS if word.lower() in (kind, f"{kind}s")), "")


def _belongs_to(text: str, word: str) -> bool:
    """Whether a word continues the object name that begins with this text."""
    if not _kind(text.rstrip("/: ")):
        return False
    if word.startswith(("/", ":")):
        return True
    if _kind(text) and _kind(word):
        cause = "it can mean two kinds, or one object"
        raise Refused(f"parse the object name '{text} {word}'", cause, f"Write {text},{word} or {text}/{word}")
    return not re.search("[/:]", word)


def names_of(kind: str, name: str, stack: str | None = None) -> list[ObjectName]:
    """Return the names that select an object: its own and its stack's. The kind is a plural, as in the raft store."""
    own = ObjectName(kind[:-1], name)
    return [own, ObjectName("stack", stack)] if stack else [own]


def resolve(wanted: ObjectName, known: t.Collection[ObjectName]) -> ObjectName:
    """Match a user's object name with the known objects, adding its kind and correcting its case. An unmatched name is unchanged.

    Raises:
        Refused: Several readings fit, or there is neither a kind nor an object of that name.
    """
    readings = {ObjectName(found.kind, wanted.name) for found in known if wanted.selects(found)}
    if not readings:
        similar = {found for found in known if wanted.selects(found, ignore_case=True)}
        lower = {ObjectName(found.kind, wanted.name.lower()) for found in similar}
        fits_all = all(_is_selected_by_any(found, lower) for found in similar)
        readings = lower if fits_all else similar
    if len(readings) > 1:
        choices = " or ".join(map(str, sorted(readings)))
        raise Refused(f"select {wanted}", f"it can mean {choices}", "Give the kind and the exact name")
    if not readings and not wanted.kind:
        remedy = suggestion(nearest_names(wanted, known)) or _FORM
        raise Refused(f"select {wanted}", "it is neither a kind nor the name of a known object", remedy)
    return readings.pop() if readings else wanted


def _is_selected_by_any(name: ObjectName, selectors: t.Iterable[ObjectName]) -> bool:
    return any(selector.selects(name) for selector in selectors)


def nearest_names(wanted: ObjectName, known: t.Iterable[ObjectName]) -> list[str]:
    """Suggest up to three known names for a name that matches no object."""
    spellings = {str(found) if wanted.kind else found.name: str(found) for found in sorted(known)}
    return [spellings[near] for near in difflib.get_close_matches(str(wanted), spellings, n=3)]


def suggestion(nearest: t.Sequence[str]) -> str:
    """Return a remedy that lists these names; empty without any."""
    return f"The nearest names are {', '.join(nearest)}" if nearest else ""
