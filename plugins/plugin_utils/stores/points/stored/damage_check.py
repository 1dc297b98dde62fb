# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Look for damage in the stores of a repository, and keep its record. It runs restic on the controller."""

import contextlib
import functools
import io
import json
import tempfile
import typing as t
from pathlib import Path

from .....module_utils.encoding import encode
from .....module_utils.errors import CopyFailed, SwarmError
from .....module_utils.moment import moment_text
from .....module_utils.parsing.json_documents import REPLY_SIZE, BadJson, parse_json
from .....module_utils.restic.proof import shows_damage
from .....module_utils.restic.restic_program import OPEN_TIMEOUT, NoRepository
from ....framework.planning.decoding import BadResult, decode
from ..access.repository import POINTS, VOLUMES, Repository
from ..point.manifest import serial_of, tag_value, with_tags
from .damage import VERSION, DamagedSnapshot, RepositoryDamage
from .losses import ID, find_losses, read_file
from .nightly_check import find_new_losses
from .stores import all_stores, for_each

_TAGS = f"quorate-swarm-damage,version={VERSION}"
_FILE = "damage.json"
_IDS_AT_ONCE = 2000
#: Seconds for a search. restic 0.14 retries each read of a missing pack for most of a minute.
_SEARCH_TIMEOUT = 600


class DamageCheck:
    """Checks one repository for damage, for all swarms in it, and records the result."""

    def __init__(self, repository: Repository, listing: list[dict[str, t.Any]] | None = None) -> None:
        """Set up the check. `listing` has the snapshots of `points`, if the caller has just listed them."""
        self._repository = repository
        self._listing = listing
        self._points = repository.restic(POINTS).with_timeout(OPEN_TIMEOUT)

    @functools.cached_property
    def _of_points(self) -> list[dict[str, t.Any]]:
        return self._points.snapshots("--no-lock") if self._listing is None else self._listing

    @functools.cached_property
    def _records(self) -> list[dict[str, t.Any]]:
        return sorted(with_tags(self._of_points, *_TAGS.split(",")), key=serial_of)

    def recorded(self) -> RepositoryDamage:
        """Return the damage that the last check has recorded. An unreadable record is ignored."""
        try:
            return self.read_record()
        except SwarmError:
            return RepositoryDamage()

    def read_record(self) -> RepositoryDamage:
        """Read the damage record. It is empty if there is none or it is damaged. Raises SwarmError if its content is unknown."""
        if not self._records:
            return RepositoryDamage()
        try:
            text = read_file(self._points, self._records[-1]["id"], _FILE)
        except SwarmError as error:
            if not shows_damage(error):
                raise
            return RepositoryDamage()
        with contextlib.suppress(BadJson, BadResult):
            return decode(RepositoryDamage, parse_json(text, dict, "the record of damage", REPLY_SIZE))
        return RepositoryDamage()

    def recheck(self) -> None:
        """Check the repository again if damage is recorded, and update the record. Raises SwarmError."""
        if self.recorded():
            self.check()

    def check(self, read_errors: str = "") -> RepositoryDamage:
        """Check the structure of all stores, and record and return their damage. Raises SwarmError if restic fails for another reason.

        `read_errors` is what a check that read the packs has printed. Those that it names are read again.
        """
        before = self.read_record()
        stores = all_stores(self._repository, self._of_points)
        results = for_each(lambda store: self._check_store(store, before, read_errors), stores)
        damage = RepositoryDamage()
        if any(results):
            damage = RepositoryDamage(
                before.found or moment_text(),
                sorted(pack for result in results for pack in result.missing_packs),
                sorted(pack for result in results for pack in result.corrupt_packs),
                sorted(snapshot for result in results for snapshot in result.snapshots),
                stores={pack: store for result in results for pack, store in result.stores.items()},
            )
        if damage != before:
            with contextlib.suppress(SwarmError):  # read-only, append-only or full. The caller still reports the damage
                self._record(damage)
        return damage

    def _check_store(self, store: str, before: RepositoryDamage, read_errors: str) -> RepositoryDamage:
        try:
            if before or read_errors:
                losses = find_losses(self._repository.restic(store), read_errors, before.corrupt_packs)
            else:
                losses = find_new_losses(self._repository, store)
        except NoRepository:
            if store == VOLUMES:
                raise
            return RepositoryDamage()  # the listing shows which points lack their data
        if not losses:
            return RepositoryDamage()
        packs = [*losses.missing_packs, *losses.corrupt_packs]
        snapshots = self._snapshots_with(store, {"--pack": packs, "--blob": losses.content})
        stores = dict.fromkeys(packs, store)
        return RepositoryDamage(moment_text(), losses.missing_packs, losses.corrupt_packs, snapshots, stores=stores)

    def _snapshots_with(self, store: str, wanted: t.Mapping[str, t.Sequence[str]]) -> list[DamagedSnapshot]:
        """Find the snapshots that the damage affects.

        restic find names the snapshot of each match, and of each tree that it cannot load.
        """
        printed = io.BytesIO()
        restic = self._repository.restic(store).with_timeout(_SEARCH_TIMEOUT)
        # The cache hides the loss of a pack of trees, but without it each tree is a request to the backend.
        command = ["find", "--json", "--no-lock", *(["--no-cache"] if self._repository.local_path else [])]
        for option, ids in wanted.items():
            for start in range(0, len(ids), _IDS_AT_ONCE):
                try:
                    restic.run([*command, option, *ids[start : start + _IDS_AT_ONCE]], output=printed)
                except CopyFailed:
                    continue  # what it has printed until then still counts
        named = set(ID.findall(printed.getvalue().decode(errors="replace")))
        snapshots = (
            snapshot for snapshot in self._repository.restic(store).snapshots("--no-lock") if snapshot["id"] in named
        )
        return sorted(
            DamagedSnapshot(tag_value(snapshot, "swarm"), tag_value(snapshot, "point"), snapshot["id"])
            for snapshot in snapshots
        )

    def _record(self, damage: RepositoryDamage) -> None:
        tags = f"{_TAGS},serial={max(map(serial_of, self._records), default=0) + 1}"
        with tempfile.TemporaryDirectory(prefix="quorate-swarm-") as directory:
            Path(directory, _FILE).write_text(json.dumps(encode(damage), indent=1), encoding="utf-8")
            self._points.run(["backup", "--quiet", "--force", "--tag", tags, "--", _FILE], directory=Path(directory))
        self._points.forget([record["id"] for record in self._records], prune=False, wait=False)
