# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Select objects by names such as `stack/shop`, for bring_back and replay. Pure."""

from __future__ import annotations

import dataclasses
import typing as t

from ...errors import Refused
from ...parsing.object_names import ObjectName, names_of, nearest_names, parse_object_name, resolve, suggestion
from ...raft.history import selector_matches
from ...raft.past import PastObject

#: Kind and name of an object.
Key = tuple[str, str]

#: Networks that every swarm has, and no list shows.
PREDEFINED = (("networks", "bridge"), ("networks", "host"))


@dataclasses.dataclass
class ObjectSelection:
    """The requested objects, classified by what happens to them.

    Attributes:
        missing: Those to create.
        present: Those whose name the swarm has.
        left_out: The reason for each of the others, as the module returns it.
    """

    missing: list[PastObject] = dataclasses.field(default_factory=list)
    present: list[PastObject] = dataclasses.field(default_factory=list)
    left_out: dict[Key, str] = dataclasses.field(default_factory=dict)


def key_of(found: PastObject) -> Key:
    return found.kind, found.name


def resolve_selectors(
    wanted: t.Iterable[ObjectName], past: t.Iterable[PastObject], live: t.Iterable[Key] = ()
) -> list[str]:
    """Normalize the user's selectors to `KIND/NAME`. Raises Refused for an ambiguous selector."""
    known = _names(past).union(*(names_of(kind, name) for kind, name in live))
    return [str(resolve(name, known)) for name in wanted]


def _names(objects: t.Iterable[PastObject]) -> set[ObjectName]:
    return {name for found in objects for name in names_of(found.kind, found.name, found.stack)}


def is_selected(words: t.Iterable[str], found: PastObject) -> bool:
    """Whether any of these selectors matches an object; see resolve_selectors()."""
    return any(selector_matches(word, found.kind, found.name, found.stack) for word in words)


def choose(words: t.Collection[str], past: t.Iterable[PastObject], live: t.Collection[Key]) -> ObjectSelection:
    """Select the objects to bring back, each in its latest version.

    Raises:
        Refused: A selector matches no present or former object.
    """
    if not words:
        raise Refused("bring anything back", "no object is named", "Give a name such as secret/db-password")
    ordered = sorted(past, key=lambda found: (not found.removed, found.removed, found.changed))
    last = {key_of(found): found for found in ordered if key_of(found) not in PREDEFINED}
    for word in words:
        if not any(selector_matches(word, kind, name, None) for kind, name in live):
            require_known(word, last.values(), f"bring back {word}", "no object of that name is in this log")
    by_name = [word for word in words if word.partition("/")[0] != "stack"]
    selection = ObjectSelection()
    for key, found in last.items():
        if not is_selected(words, found):
            continue
        if key in live:
            selection.present.append(found)
        elif is_selected(by_name, found) or _went_with_its_stack(found, ordered, live):
            selection.missing.append(found)
        else:
            selection.left_out[key] = "removed_separately"
    return selection


def _went_with_its_stack(found: PastObject, past: t.Iterable[PastObject], live: t.Container[Key]) -> bool:
    """Whether an object was part of its stack until that was removed. docker stack rm removes the services first."""
    services = [other for other in past if other.kind == "services" and other.stack == found.stack]
    deployed = max((service.changed for service in services), default=0)
    if found.kind == "services":
        return not found.removed or found.removed > deployed
    if not found.removed:
        return any(key_of(service) not in live and not 0 < service.removed < deployed for service in services)
    return any(deployed < service.removed < found.removed for service in services)


def still_missing(words: t.Iterable[str], past: t.Collection[PastObject], left_out: t.Mapping[Key, str]) -> list[str]:
    """Return the selectors of the stacks whose last removed service is left out, as after docker stack deploy --prune."""
    stacks = []
    for word in words:
        removed = [found for found in past if found.kind == "services" and found.removed and is_selected([word], found)]
        if removed and left_out.get(key_of(max(removed, key=lambda found: found.removed))) == "removed_separately":
            stacks.append(word)
    return stacks


def choose_all(
    only: t.Collection[str], excluded: t.Collection[str], past: t.Iterable[PastObject], live: t.Container[Key]
) -> ObjectSelection:
    """Select the objects for replay. A job would run again, so `only` has to name it as a service.

    Raises:
        Refused: A selector in `only` matches nothing in the archive.
    """
    current = [found for found in past if not found.removed and key_of(found) not in PREDEFINED]
    for word in only:
        if "/" in word:
            require_known(word, current, f"replay {word}", "nothing of that name is in the archive")
    services = [word for word in only if word.startswith("service/")]
    selection = ObjectSelection()
    for found in current:
        if only and not is_selected(only, found):
            continue
        if is_selected(excluded, found):
            selection.left_out[key_of(found)] = "excluded"
        elif key_of(found) in live:
            selection.present.append(found)
        elif _is_job(found) and not is_selected(services, found):
            selection.left_out[key_of(found)] = "job"
        else:
            selection.missing.append(found)
    return selection


def _is_job(found: PastObject) -> bool:
    """Whether a stored service is a job.

    ServiceSpec{replicated_job=10, global_job=11} in moby/swarmkit api/specs.proto.
    """
    return found.kind == "services" and any(number in (10, 11) for number, dummy in found.spec.fields())


def require_known(word: str, known: t.Collection[PastObject], attempted: str, cause: str) -> None:
    """Refuse a selector that matches none of these objects, and suggest similar names."""
    if any(is_selected([word], found) for found in known):
        return
    nearest = suggestion(nearest_names(parse_object_name(word), _names(known)))
    raise Refused(attempted, cause, nearest or "See quorate.swarm.history, or use an older archive")


def named(
    words: t.Container[str], past: t.Iterable[PastObject], live: t.Container[tuple[str, str]]
) -> list[PastObject]:
    """Return the archived services that still exist, and that a selector names exactly."""
    return [
        found
        for found in past
        if found.kind == "services"
        and not found.removed
        and (found.kind, found.name) in live
        and f"service/{found.name}" in words
    ]


def needed_by(services: t.Iterable[PastObject], past: t.Iterable[PastObject]) -> list[PastObject]:
    """Return the secrets, configs and networks that services refer to: found by searching their specs for the random IDs."""
    specs = [service.spec.octets() for service in services if service.kind == "services"]
    needed = []
    for found in past:
        if found.kind != "services" and any(found.id.encode("ascii") in spec for spec in specs):
            needed.append(found)
    return needed
