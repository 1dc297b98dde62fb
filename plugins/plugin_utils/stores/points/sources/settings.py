# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse what users select for data backups, and how each service is backed up."""

import dataclasses
import posixpath
import re
import typing as t

from ansible.module_utils.parsing.convert_bool import BOOLEANS_FALSE, BOOLEANS_TRUE

from .....module_utils.data.volumes.owed_hooks import DEFAULT_TIMEOUT
from .....module_utils.encoding import Json
from .....module_utils.engine.services.storage import BACKUP, BACKUP_SETTINGS, LocalData, is_named
from .....module_utils.errors import Refused
from .....module_utils.parsing.lists import parse_list
from .....module_utils.parsing.object_names import ObjectName, parse_object_names
from . import pasted_examples
from .recipes import RECIPES

_METHODS = ("pause", "dump", "live")


@dataclasses.dataclass(frozen=True)
class Selector:
    """One entry of a variable such as swarm_data_select."""

    text: str
    name: ObjectName | None = None  #: None for a path, and for `all`
    is_whole: bool = False  #: whether it was given as `PATH/.`, which means more than the mounts in that directory

    @classmethod
    def parse(cls, values: t.Iterable[t.Any], variable: str) -> list[Selector]:
        """Parse the entries of a variable such as swarm_data_select into selectors. Raises Refused."""
        found: list[Selector] = []
        for text in map(str, parse_list(list(values))):
            if text.startswith("/"):
                found.append(cls(posixpath.normpath(text), is_whole=text.endswith("/.")))
            elif text.lower() in ("all", "true"):
                found.append(cls("all"))
            elif text.lower() != "false":
                found += [cls(str(name), name) for name in parse_object_names(text)]
        for selector in found:
            if selector.name and selector.name.kind not in ("", "stack", "service", "volume"):
                remedy = "Use all, stack/NAME, service/NAME, volume/NAME or the path of a bind mount"
                raise Refused(f"use {selector.text} in {variable}", f"a {selector.name.kind} has no data", remedy)
        return found

    @property
    def is_all(self) -> bool:
        return self.text == "all"

    def selects_service(self, names: t.Iterable[ObjectName]) -> bool:
        return self.is_all or (self.name is not None and any(map(self.name.selects, names)))

    def names_data(self, data: LocalData) -> bool:
        """Whether this selector names a volume or a path itself, and not by way of a service."""
        if data.kind == "volume":
            return self.name is not None and self.name.selects(ObjectName("volume", data.source))
        return self.text.startswith("/") and is_named(data.source, [self.text])


@dataclasses.dataclass(frozen=True)
class ServiceSettings:
    """The backup labels of a service, overridden by its entry in swarm_data_services."""

    is_selected: bool | None = None  #: by its label; False excludes it from what the inventory selects
    patterns: tuple[str, ...] = ()  #: the volumes and paths that its label names
    method: str = "pause"
    recipe: str = ""  #: the name of the recipe that supplies the commands which are not given
    dump: str = ""  #: the script to run, its own or the recipe's
    dumps_by_recipe: bool = False
    dumped: tuple[str, ...] = ()  #: the mount targets that the dump stands for
    restore: str = ""  #: its own command only, as is check
    check: str = ""
    before: str = ""  #: runs in each task before its data is copied
    after: str = ""
    timeout: int = DEFAULT_TIMEOUT  #: seconds for each of these two
    image: bool | None = None  #: None if it is not given
    exclude: tuple[str, ...] = ()  #: patterns as given, for the paths in its containers
    note: str = ""  #: where the backup deviates from these settings, or may not do what the user expects
    problem: str = ""  #: why it cannot be backed up as configured

    @property
    def has_hooks(self) -> bool:
        return bool(self.before or self.after)

    @classmethod
    def of(cls, name: str, label: str | None, given: Json, services: Json | None = None) -> ServiceSettings:
        """Parse a service's backup settings from its labels. Its entry in `services` (swarm_data_services) overrides them."""
        given = {**given, **overrides_of(services or {}, name)}
        recipe = str(given.get("recipe") or "").strip().lower()
        if label is None:
            is_selected = True if recipe else None
        else:
            is_selected = _boolean(label) if label else True
        patterns = tuple(parse_list(label)) if label and is_selected is None else ()

        dump, restore, check = (str(given.get(key) or "") for key in ("dump", "restore", "check"))
        has_recipe_dump = bool(recipe) and (recipe not in RECIPES or RECIPES[recipe].has_dump)
        method = str(given.get("method") or ("dump" if dump or has_recipe_dump else "pause")).strip().lower()
        note = ""
        if method == "dump" and dump:
            example, note = pasted_examples.review_dump(name, recipe, dump, restore)
            if example:
                recipe = example
                has_recipe_dump = True
                dump = ""
                restore = ""
        dumps_by_recipe = method == "dump" and recipe in RECIPES and has_recipe_dump and not dump
        if dumps_by_recipe and pasted_examples.recipe_for("restore", restore):
            restore = ""  # it cannot read the recipe's dump

        problems = _problems(given, recipe, method)
        if method == "dump" and recipe and not (has_recipe_dump or dump):
            problems.append(f"the recipe {recipe} has no dump, because only its paused copy is consistent")
        elif method == "dump" and not dumps_by_recipe and (dump or not recipe) and not (dump and restore):
            problems.append("the method dump needs both a dump and a restore command, or only a recipe")
        remedy = f"Correct its labels {BACKUP}.*, or swarm_data_services"
        problem = Refused(f"use the settings of service {name}", "; ".join(problems), remedy)
        return cls(
            is_selected=is_selected,
            patterns=patterns,
            method="pause" if problems else method,
            recipe=recipe if recipe in RECIPES else "",
            dump=RECIPES[recipe].script("dump") if dumps_by_recipe else dump,
            dumps_by_recipe=dumps_by_recipe and not problems,
            dumped=tuple(map(posixpath.normpath, parse_list(given.get("dumped")))),
            restore=restore,
            check=check,
            before=str(given.get("before") or ""),
            after=str(given.get("after") or ""),
            timeout=_seconds(given.get("timeout")) or DEFAULT_TIMEOUT,
            image=_boolean(given.get("image")),
            exclude=tuple(map(str, parse_list(given.get("exclude")))),
            note=note,
            problem=str(problem) if problems else "",
        )


def _problems(given: t.Mapping[str, t.Any], recipe: str, method: str) -> list[str]:
    """Name the unknown settings and values. Commands are never quoted, as they may contain a password."""
    problems = [f"there is no setting {name}" for name in sorted(map(str, given.keys() - set(BACKUP_SETTINGS)))]
    if recipe and recipe not in RECIPES:
        problems.append(f"the recipe is {recipe!r} instead of {', '.join(RECIPES)}")
    if method not in _METHODS:
        problems.append(f"the method is {method!r} instead of {', '.join(_METHODS)}")
    if not _seconds(given.get("timeout", DEFAULT_TIMEOUT)):
        problems.append("timeout is not a number of seconds, such as 600")
    if _boolean(given.get("image", False)) is None:
        problems.append("image is neither true nor false")
    return problems


def overrides_of(services: t.Mapping[str, t.Any], name: str) -> t.Mapping[str, t.Any]:
    """Return the entry of a service in swarm_data_services. Raises Refused."""
    entry = services.get(name) or {}
    if not isinstance(entry, t.Mapping):
        remedy = f"Give a dictionary with any of {', '.join(BACKUP_SETTINGS)}"
        raise Refused(f"use the entry {name} of swarm_data_services", "it is not a dictionary", remedy)
    return entry


def _seconds(value: t.Any) -> int:
    """Parse a number of seconds; 0 if it is none."""
    text = str(value).strip()
    return int(text) if re.fullmatch(r"[0-9]{1,7}", text) else 0


def _boolean(value: t.Any) -> bool | None:
    text = str(value).strip().lower()
    return True if text in BOOLEANS_TRUE else False if text in BOOLEANS_FALSE else None
