# Copyright: (c) 2026, the quorate.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what an installation must do before its next backup, and carry out a change of password. It runs on the controller."""

import dataclasses
import os
import shutil
import typing as t

from ....module_utils import say
from ....module_utils.errors import SwarmError
from ....module_utils.listing import size_text
from ....module_utils.message import reason_of
from ....module_utils.restic.restic_program import ResticFailed
from ...framework.settings.backup_password import FORMER_PASSWORDS, missing_password
from ...framework.settings.resolver import Settings
from ..points.access.repositories import copies_of, main_repository
from ..points.access.repository import MAIN, Repository
from ..points.access.route_trial import repository_exists
from ..points.stored.catalog import Catalog
from ..points.stored.stores import recorded_stores
from .copy_upkeep import review_archive_copies


@dataclasses.dataclass
class SetupReview:
    to_do: list[str] = dataclasses.field(default_factory=list)  #: in the imperative
    lines: list[str] = dataclasses.field(default_factory=list)  #: what was or will be changed
    failures: list[str] = dataclasses.field(default_factory=list)  #: of a change of password
    changed: bool = False


def review_setup(settings: Settings, *, check_mode: bool) -> SetupReview:
    """Check all backup destinations, apply a password change, and list what the user must do. One failure hides no other."""
    archives = review_archive_copies(settings, check_mode=check_mode)
    review = SetupReview(archives.to_do, archives.changes, changed=bool(archives.changes))
    problems = archives.problems
    configured = list(_data_repositories(settings))
    usable = [repository for repository in configured if isinstance(repository, Repository)]
    for repository in configured:
        try:
            if isinstance(repository, SwarmError):
                raise repository
            _review_repository(review, repository, usable, check_mode=check_mode)
        except SwarmError as error:
            is_anonymous = isinstance(repository, Repository) and isinstance(error, ResticFailed)
            problems.append(say.text(t"{repository}: {error}") if is_anonymous else str(error))
    # The command that makes a password is long, and is needed once.
    reason = reason_of(str(missing_password("")))
    lacking = [problem for problem in problems if reason_of(problem) == reason]
    problems = [problem for problem in problems if problem not in lacking] + lacking[:1]
    if settings.get(FORMER_PASSWORDS):
        review.failures += problems
    else:  # a password file may be installed later, and a restore needs only one destination
        review.to_do += [say.text(t"correct this, or backups will fail. {problem}") for problem in problems]
    return review


def _data_repositories(settings: Settings) -> t.Iterator[Repository | SwarmError]:
    main = None
    if settings.get(MAIN):
        try:
            main = main_repository(settings)
            yield main
        except SwarmError as error:
            yield error
    yield from (copy.parsed for copy in copies_of(settings, main))


def _review_repository(
    review: SetupReview, repository: Repository, others: t.Sequence[Repository], *, check_mode: bool
) -> None:
    if repository.backend != "rest" and not shutil.which("rclone"):
        review.to_do.append("install rclone on the controller, which passes the data of the nodes on to the storage")
    elif repository_exists(repository):
        catalog = Catalog(repository)
        review.to_do += _upgrade_steps(catalog)
        repository.require_password()
        # Only the user's list asks for a change, and this run may prepare a restore from a read-only mirror.
        is_writable = not repository.local_path or os.access(repository.local_path, os.W_OK)
        is_asked = bool(repository.former_passwords) and is_writable
        if line := catalog.change_password(others, check_mode=check_mode or not is_asked):
            review.lines.append(line if is_asked else f"At the next backup, {line}")
            review.changed |= is_asked
    elif repository.former_passwords:
        review.to_do.append(
            f"if {repository.label} should have backups, mount it and run again. Nothing was found there to change"
        )
    repository.require_password()


def _upgrade_steps(catalog: Catalog) -> t.Iterator[str]:
    """Yield the upgrade steps for a repository from before each host had a store of its own."""
    repository = catalog.repository
    points = catalog.listed()
    if not points or recorded_stores(catalog.last_listing or ()):
        return
    size = sum({point.cluster_id: point.size or 0 for point in reversed(points)}.values())
    free = f", and {size_text(int(catalog.free_bytes()))} are free" if repository.is_directory else ""
    yield (
        f"allow room and time for the next backup to store all data once more in {repository.label}, because each host "
        f"gets a store of its own. That is up to {size_text(size)}{free}"
    )
    if not (repository.is_copy or repository.local_path):
        yield f"replace the credentials for {repository.label} that nodes have had, because they open the whole storage"
    if repository.stored_password_file:
        yield f"after the next backup, delete the file password from every mirror of {repository.label}: it would open the new backups there"
    if not repository.is_copy:
        yield (
            "run schedule again for each timer, which must be able to open the vault with the password. "
            "Its trial finds what a night would refuse, such as a worker that verifies"
        )
