# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse what users select for data backups, and how each service is backed up."""

from __future__ import annotations

import dataclasses
import posixpath
import typing as t

from ansible.module_utils.parsing.convert_bool import BOOLEANS_FALSE, BOOLEANS_TRUE

from ansible_collections.quorate.swarm.plugins.module_utils.engine.storage import BACKUP, LocalData, is_named
from ansible_collections.quorate.swarm.plugins.module_utils.errors import Refused
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.lists import parse_list
from ansible_collections.quorate.swarm.plugins.module_utils.parsing.object_names import ObjectName, parse_object_names

_METHODS = ("pause", "dump", "live")
_SETTINGS = ("method", "dump", "dumped", "restore", "check", "image")


@dataclasses.dataclass(frozen=True)
class Selector:
    """One entry of a variable such as swarm_data_select."""

    text: str
    name: ObjectName | None = None  #: None for a path, and for C(all)

    @classmethod
    def parse(cls, values: t.Iterable[t.Any], variable: str) -> list[Selector]:
        """Raises Refused."""
        found: list[Selector] = []
        for text in map(str, parse_list(list(values))):
            if text.startswith("/"):
                found.append(cls(posixpath.normpath(text)))
            elif text.lower() in ("all", "true"):
                found.append(cls("all"))
            elif text.lower() != "false":
                found += [cls(str(name), name) for name in parse_object_names(text)]
        for each in found:
            if each.name and each.name.kind not in ("", "stack", "service", "volume"):
                remedy = "Use all, stack/NAME, service/NAME, volume/NAME or the path of a bind mount"
                raise Refused(f"use {each.text} in {variable}", f"a {each.name.kind} has no data", remedy)
        return found

    @property
    def is_all(self) -> bool:
        return self.text == "all"

    def selects_service(self, names: t.Iterable[ObjectName]) -> bool:
        return self.is_all or (self.name is not None and any(map(self.name.selects, names)))

    def names_data(self, data: LocalData) -> bool:
        """Whether it names a volume or a path itself, and not by way of a service."""
        if data.kind == "volume":
            return self.name is not None and self.name.selects(ObjectName("volume", data.source))
        return self.text.startswith("/") and is_named(data.source, [self.text])


@dataclasses.dataclass(frozen=True)
class ServiceSettings:
    """The backup labels of a service, overridden by its entry in swarm_data_services."""

    is_selected: bool | None = None  #: by its label; False excludes it from what the inventory selects
    patterns: tuple[str, ...] = ()  #: the volumes and paths that its label names
    method: str = "pause"
    dump: str = ""
    dumped: tuple[str, ...] = ()  #: the mount targets that the dump stands for
    restore: str = ""
    check: str = ""
    image: bool = False
    problem: str = ""  #: why it cannot be backed up as configured

    @classmethod
    def of(cls, name: str, label: str | None, given: t.Mapping[str, t.Any]) -> ServiceSettings:
        """Parse the label quorate.swarm.backup, and the settings by name."""
        is_selected = None if label is None else True if label == "" else _boolean(label)
        patterns = tuple(parse_list(label)) if label and is_selected is None else ()
        dump, restore = str(given.get("dump") or ""), str(given.get("restore") or "")
        method = str(given.get("method") or ("dump" if dump else "pause")).strip().lower()
        image = _boolean(given.get("image", False))
        problems = [f"there is no setting {each}" for each in sorted(map(str, given.keys() - set(_SETTINGS)))]
        if method not in _METHODS:
            problems.append(f"the method is {method!r} instead of {', '.join(_METHODS)}")
        if method == "dump" and not (dump and restore):
            problems.append("the method dump needs both a dump and a restore command")
        if image is None:
            problems.append("image is neither true nor false")
        remedy = f"Correct its labels {BACKUP}.*, or swarm_data_services"
        return cls(
            is_selected=is_selected,
            patterns=patterns,
            method=method if not problems else "pause",
            dump=dump,
            dumped=tuple(map(posixpath.normpath, parse_list(given.get("dumped")))),
            restore=restore,
            check=str(given.get("check") or ""),
            image=bool(image),
            problem=str(Refused(f"use the settings of service {name}", "; ".join(problems), remedy))
            if problems
            else "",
        )


def overrides_of(services: t.Mapping[str, t.Any], name: str) -> t.Mapping[str, t.Any]:
    """The entry of a service in swarm_data_services. Raises Refused."""
    entry = services.get(name) or {}
    if not isinstance(entry, t.Mapping):
        remedy = f"Give a dictionary with any of {', '.join(_SETTINGS)}"
        raise Refused(f"use the entry {name} of swarm_data_services", "it is not a dictionary", remedy)
    return entry


def _boolean(value: t.Any) -> bool | None:
    text = str(value).strip().lower()
    return True if text in BOOLEANS_TRUE else False if text in BOOLEANS_FALSE else None
