# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose an archive among the listings of several places. Pure."""

import dataclasses
import os
import typing as t

from ....module_utils import say
from ....module_utils.archive import choice
from ....module_utils.archive.manifest import ENCRYPTED, cluster_of_name, time_of_name
from ....module_utils.encoding import OMIT_NONE
from ....module_utils.results.archive_fetch import ArchiveListing
from ...framework.planning.outcome import Outcome
from .copies import CopyDestination


@dataclasses.dataclass(frozen=True)
class ArchiveSource:
    """An archive, or `latest`, and the place in which swarm_archive_fetch looks for it."""

    archive: str
    cluster_ids: list[str]  #: the swarms that `latest` may refer to
    host: str
    label: str = ""  #: describes a destination
    place: int | None = dataclasses.field(default=None, metadata=OMIT_NONE)  #: an index in swarm_copies
    become: bool | None = dataclasses.field(default=None, metadata=OMIT_NONE)


@dataclasses.dataclass(frozen=True)
class PlaceListing:
    """The archives of one place."""

    source: ArchiveSource
    archives: dict[str, str]  #: the original file name of each, by its path or name; newest first
    location: str = "the backup directory"
    problem: str = ""  #: why the place could not be read

    @classmethod
    def of(cls, source: ArchiveSource, outcome: Outcome[ArchiveListing]) -> PlaceListing:
        if outcome.value is None:
            return cls(source, {}, problem=outcome.cause or "the host did not answer")
        return cls(source, choice.newest_first(outcome.value.archives, outcome.value.renamed), outcome.value.place)

    def has(self, name: str) -> bool:
        """Whether the place has an archive of this name, or its encrypted copy."""
        return not {name, name + ENCRYPTED}.isdisjoint(map(os.path.basename, self.archives))

    @property
    def label(self) -> str:
        return (
            self.source.label
            or f"{self.location} on {'the controller' if self.source.host == 'localhost' else self.source.host}"
        )


@dataclasses.dataclass(frozen=True)
class FoundArchive:
    path: str  #: only the name, in a restic repository
    name: str  #: the file name that its backup gave it
    listing: PlaceListing

    @property
    def created(self) -> str:
        return time_of_name(self.name)

    def __str__(self) -> str:
        return f"{self.name} in {self.listing.label}"

    def options(self) -> str:
        """Return the options of a command that name exactly this archive."""
        return say.options(variables_for(self.path, self.listing.source.host))


def variables_for(path: str, host: str) -> dict[str, str]:
    """Return the variables that name an archive of a host. A name in a restic repository is found in any destination."""
    return {"swarm_archive": path, "swarm_archive_on": host} if choice.is_path(path) else {"swarm_archive": path}


def places_for(wanted: ArchiveSource, destinations: t.Iterable[CopyDestination], host: str) -> list[ArchiveSource]:
    """List the places in which to look for an archive: its usual place, then the destinations of the backups.

    A destination without a host was written by a manager. The controller tries it too, because a new host may lack restic.
    """
    places = [wanted]
    for entry in destinations:
        for reader in dict.fromkeys([entry.host] if entry.host else [host, "localhost"]):
            become = None if reader == "localhost" else entry.become
            places.append(
                dataclasses.replace(wanted, host=reader, label=entry.target, place=entry.place, become=become)
            )
    return places


def listings_of(loop: Outcome[ArchiveListing]) -> list[PlaceListing]:
    """Return the archive listing of each place, from the registered loop over places_for()."""
    return [PlaceListing.of(item.loop_item(ArchiveSource), item) for item in loop.items]


def unread_places(listings: t.Sequence[PlaceListing]) -> list[str]:
    """Name each place that no host could read."""
    read = {listing.label for listing in listings if not listing.problem}
    problems = {listing.label: listing.problem for listing in reversed(listings) if listing.label not in read}
    return [say.text(t"{label} could not be read: {problem}") for label, problem in sorted(problems.items())]


def empty_destinations(listings: t.Sequence[PlaceListing]) -> list[str]:
    """Name each destination without archives. Its disk may not be mounted."""
    read = {listing.label for listing in listings if listing.source.place is not None and not listing.problem}
    filled = {listing.label for listing in listings if listing.archives}
    return [f"{label} has no archives" for label in sorted(read - filled)]


def newest_of_each_swarm(listings: t.Iterable[PlaceListing]) -> dict[str, FoundArchive]:
    """Return the newest archive of each swarm, by cluster ID. Of its copies, the first that is not encrypted is taken."""
    found = [FoundArchive(path, name, listing) for listing in listings for path, name in listing.archives.items()]
    order = list(choice.newest_first([archive.name.removesuffix(ENCRYPTED) for archive in found], {}))
    ranks = {name: rank for rank, name in enumerate(order)}
    found.sort(key=lambda archive: (ranks[archive.name.removesuffix(ENCRYPTED)], archive.name.endswith(ENCRYPTED)))
    newest: dict[str, FoundArchive] = {}
    for archive in found:
        newest.setdefault(cluster_of_name(archive.name), archive)
    return newest


def locate(listings: t.Sequence[PlaceListing]) -> tuple[ArchiveSource, list[str]]:
    """Choose the place to fetch the wanted archive from: the usual one, or else a destination. Returns it with report lines.

    If no place has it, the source stays the first, whose error says what it has. Raises Refused if `latest` is ambiguous.
    """
    usual = listings[0]
    wanted = usual.source
    warnings = [say.warning(sentence) for sentence in (*unread_places(listings[1:]), *empty_destinations(listings))]
    if not choice.is_latest(wanted.archive):
        having = [listing for listing in listings if listing.has(wanted.archive)]
        return (having[0].source, []) if having else (wanted, warnings)
    own = newest_of_each_swarm([usual])
    anywhere = newest_of_each_swarm(listings)
    swarms = choice.candidate_swarms(own, wanted.cluster_ids)
    if len(swarms) == 1 and anywhere[swarms[0]].created > own[swarms[0]].created:
        newer = anywhere[swarms[0]]
        warnings.append(
            say.warning(t"'latest' is not the newest archive. To take {newer} instead, use {newer.options()}")
        )
    if swarms or usual.problem or not anywhere:
        return wanted, warnings
    names = {cluster_id: archive.name for cluster_id, archive in anywhere.items()}
    found = anywhere[choice.only_swarm(names, wanted.cluster_ids)]
    return found.listing.source, [f"The latest archive is in {found.listing.label}", *warnings]
