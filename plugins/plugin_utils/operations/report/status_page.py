# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The elements of the report page, which the templates of the role report render. class_ is a CSS class."""

import dataclasses
import typing as t

#: Longer tables are collapsed.
_MAX_OPEN_ROWS = 15
#: Longer cells may wrap anywhere. Shorter ones, such as times and sizes, stay on one line.
_MAX_UNBROKEN_LENGTH = 24


@dataclasses.dataclass(frozen=True)
class Element:
    """A table cell, or a mark on a timeline."""

    text: str
    attributes: dict[str, str | None]  #: HTML attributes


Row = t.Sequence[Element | str | None]


@dataclasses.dataclass(frozen=True)
class Table:
    columns: t.Sequence[str]
    rows: list[list[Element]]
    empty_columns: list[str]  #: hidden in HTML. Markdown keeps them, for scripts that count columns


@dataclasses.dataclass(frozen=True)
class Section:
    title: str
    attributes: dict[str, str]  #: HTML attributes
    timelines: list[t.Sequence[Element]]
    tables: list[Table]
    notes: t.Sequence[str]


@dataclasses.dataclass(frozen=True)
class ManagerBox:
    class_: str
    name: str
    status: str


@dataclasses.dataclass(frozen=True)
class ZoneBox:
    name: str
    managers: list[ManagerBox]


@dataclasses.dataclass(frozen=True)
class Card:
    """One swarm, or the hosts that are in no swarm."""

    name: str
    class_: str
    verdict: str
    sections: list[Section]
    zones: t.Sequence[ZoneBox] = ()
    slots: t.Sequence[str] = ()  #: CSS classes of the quorum diagram, from left to right
    lines: t.Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class Page:
    name: str
    class_: str
    verdict: str
    time: str
    cards: list[Card]


def cell(text: str | None, css_class: str = "", style: str | None = None) -> Element:
    text = text or ""
    if len(text) > _MAX_UNBROKEN_LENGTH:
        css_class = f"{css_class} long".strip()
    return Element(text, {"class": css_class, "style": style})


def problem_cell(text: str | None) -> Element:
    return cell("✕ " + text if text else "", "bad")


def section(
    title: str,
    columns: t.Sequence[str],
    rows: t.Iterable[Row],
    *,
    timeline: t.Sequence[Element] = (),
    notes: t.Sequence[str] = (),
) -> Section:
    """Build a section with at most one timeline and one table."""
    cells = [[value if isinstance(value, Element) else cell(value) for value in row] for row in rows]
    filled_columns = {column for row in cells for column, entry in zip(columns, row, strict=False) if entry.text}
    empty_columns = [column for column in columns if column not in filled_columns]
    return Section(
        title=title,
        attributes={} if len(cells) > _MAX_OPEN_ROWS else {"open": "open"},
        timelines=[timeline] if timeline else [],
        tables=[Table(columns, cells, empty_columns)] if cells else [],
        notes=notes,
    )
