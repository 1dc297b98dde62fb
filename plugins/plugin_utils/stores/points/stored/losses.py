# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove that files of a restic repository are lost or corrupt. It runs restic on the controller."""

import contextlib
import dataclasses
import io
import re
import typing as t
from pathlib import Path

from .....module_utils.errors import BadArchive, BadCopy, SwarmError
from .....module_utils.restic import proof
from .....module_utils.restic.restic_program import ResticFailed, ResticProgram
from ..access.damaged_files import SNAPSHOTS, damaged_files
from ..access.repository import Repository

#: The ID of a file, a snapshot or a piece of content, as restic prints it in full or shortened.
ID = re.compile(r"\b[0-9a-f]{8,64}\b")
CHECK = ("check", "--quiet", "--no-lock", "--with-cache")
_SHORTEST_ID = 8
#: A pack ends with the length of its header, in so many bytes (restic's design document, Pack Format).
_TRAILER = 4


@dataclasses.dataclass(frozen=True)
class Losses:
    """The proven losses of one restic repository. The object is falsy if there are none."""

    missing_packs: list[str]
    corrupt_packs: list[str]
    content: list[str]  #: the IDs of content that a snapshot needs and no pack has

    def __bool__(self) -> bool:
        return bool(self.missing_packs or self.corrupt_packs or self.content)

    def explain(self, error: ResticFailed) -> bool:
        """Whether one of these losses is the cause of a failed read."""
        named = _short_ids(ID.findall(error.messages))
        return not named.isdisjoint(_short_ids([*self.missing_packs, *self.corrupt_packs, *self.content]))


def find_losses(restic: ResticProgram, read_errors: str = "", known_corrupt: t.Collection[str] = ()) -> Losses:
    """Run restic check on a repository, and return the losses that it proves. Raises SwarmError if that fails without proving a loss.

    Args:
        read_errors: What a check that read the packs has printed. If it found wrong hashes, those packs are read again.
        known_corrupt: Packs that stay corrupt until they are gone or read intact.
    """
    errors = _repeated_errors(restic)

    def confirmed(find: t.Callable[[str], set[str]]) -> set[str]:
        return find(errors[0].messages) & find(errors[1].messages) if errors else set()

    unlisted = confirmed(proof.unlisted_packs)
    resized = confirmed(proof.resized_packs)
    suspects = _short_ids(ID.findall(read_errors)) if proof.suspects_packs(read_errors) else set()
    needs_listing = unlisted or resized or suspects or known_corrupt
    present = set(restic.read(["list", "packs", "--no-lock"]).decode().split()) if needs_listing else set()
    corrupt = resized & present
    for pack in present - corrupt:
        if pack in known_corrupt or pack[:_SHORTEST_ID] in suspects:
            is_intact = _is_intact(restic, pack)
            if is_intact is False or (is_intact is None and pack in known_corrupt):
                corrupt.add(pack)
    losses = Losses(sorted(unlisted - present), sorted(corrupt), sorted(confirmed(proof.unindexed_content)))
    if errors and not losses:
        raise errors[1]
    return losses


@contextlib.contextmanager
def proving_losses(restic: ResticProgram) -> t.Iterator[None]:
    """Raise BadCopy if a read in the block fails on a proven loss. Any other error stays as it is."""
    try:
        yield
    except ResticFailed as error:
        is_lost = False
        if not proof.shows_damage(error) and ID.search(error.messages):
            with contextlib.suppress(SwarmError):
                is_lost = find_losses(restic).explain(error)
        if is_lost:
            raise BadCopy(error.attempted, error.cause, "Choose another recovery point") from error
        raise


def read_file(restic: ResticProgram, snapshot: str, name: str) -> bytes:
    """Read a file at the top of a snapshot. Raises SwarmError, which shows_damage() if a loss is proven."""
    with proving_losses(restic):
        return restic.read(["dump", "--no-lock", snapshot, f"/{name}"])


def is_unreadable_for_good(error: SwarmError) -> bool:
    """Whether a failed read proves that a manifest, a record or an archive is damaged. A newer format does not."""
    return proof.shows_damage(error) or (isinstance(error, BadArchive) and "version" not in error.details)


def corrupt_snapshots(repository: Repository, part: str) -> set[str]:
    """Return the snapshot files whose hash is wrong. Only a directory can prove that: a backend may have cut its reply short."""
    if not repository.local_path:
        return set()
    return {path.name for path in damaged_files(Path(repository.local_path, part), SNAPSHOTS)}


def _short_ids(ids: t.Iterable[str]) -> set[str]:
    return {identifier[:_SHORTEST_ID] for identifier in ids}


def _repeated_errors(restic: ResticProgram) -> list[ResticFailed]:
    """Run restic check up to twice, and return both errors; none if one of the checks passes.

    The check takes no lock, which would block other swarms' backups, so their retention can cause transient errors.
    """
    errors = []
    for dummy in range(2):
        try:
            restic.run(CHECK)
        except ResticFailed as error:
            errors.append(error)
        else:
            return []
    return errors


def _is_intact(restic: ResticProgram, pack: str) -> bool | None:
    """Whether the content of a pack matches the SHA-256 in its name; None if it has not arrived whole."""
    received = io.BytesIO()
    try:
        if restic.run(["cat", "--no-lock", "--no-cache", "--quiet", "pack", pack], output=received) == pack:
            return True
    except ResticFailed:
        return None
    content = received.getbuffer()
    # A reply that was cut short ends with ciphertext, which as a number is far larger than a pack.
    header_length = int.from_bytes(content[-_TRAILER:], "little")
    return False if header_length + _TRAILER <= len(content) else None
